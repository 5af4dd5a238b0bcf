#include "checkers/messaging/anomalies.h"

#include <algorithm>

#include "checkers/explain/explain.h"
#include "harness/util/excerpt.h"

namespace clew::messaging {
namespace {

struct Names {
  std::string anomaly, title;
};

Names names_of(Violation kind) {
  switch (kind) {
    case Violation::lost_record: return {"lost-record", "Lost record"};
    case Violation::lost_element: return {"lost-element", "Lost element"};
    case Violation::never_sent: return {"never-sent", "Unexpected record"};
    case Violation::never_enqueued: return {"never-enqueued", "Unexpected element"};
    case Violation::aborted_read: return {"aborted-read", "Aborted read"};
    case Violation::read_from_future: return {"read-from-future", "Read from the future"};
    case Violation::precommitted_read: return {"precommitted-read", "Precommitted read"};
    case Violation::cycle: return {"G1c", "G1c (circular information flow)"};
    case Violation::duplicate_record: return {"duplicate-record", "Duplicate record"};
    case Violation::inconsistent_offset: return {"inconsistent-offset", "Inconsistent offset"};
    case Violation::non_monotonic_send: return {"non-monotonic-send", "Non-monotonic send"};
    case Violation::reordered_record: return {"reordered-record", "Reordered record"};
    case Violation::non_monotonic_poll: return {"non-monotonic-poll", "Non-monotonic poll"};
    case Violation::poll_skip: return {"poll-skip", "Poll skip"};
  }
  return {};
}

ShownCall shown_request(const Requests& requests, const Request& request, const std::string& text) {
  Requests::Buffer buffer;
  const Exchange exchange = requests.exchange(request.at(), buffer);
  std::vector<Op> ops{*exchange.invocation};
  if (exchange.completion != nullptr) ops.push_back(*exchange.completion);
  ShownCall call = shown_call(History(std::move(ops)), 0, text, request.outcome() != Kind::info);
  call.client = requests.client(call.process);
  return call;
}

// Steps of one transaction become one call.
void add_calls(Counterexample& shown, const Requests& requests, std::vector<Witness> witnesses) {
  std::ranges::stable_sort(witnesses, {}, [](const Witness& it) { return it.request.at(); });
  for (std::size_t i = 0; i < witnesses.size(); ++i) {
    const Request& request = witnesses[i].request;
    const std::string text = witnesses[i].text();
    if (i > 0 && witnesses[i - 1].request.at() == request.at()) {
      if (text != witnesses[i - 1].text()) shown.calls.back().text += "; " + text;
      continue;
    }
    shown.calls.push_back(shown_request(requests, request, text));
  }
}

}  // namespace

bool Anomalies::begin_key(const std::string& key, std::size_t calls) {
  key_ = key;
  calls_ = calls;
  return !must_stop();
}

bool Anomalies::must_stop() {
  if (!stop_.stop_requested() && Clock::now() - begun_ <= limits_.time) return false;
  doubt_ =
      Cause::from_code(stop_.stop_requested() ? cause_code::interrupted : cause_code::time_limit);
  return true;
}

std::string Anomalies::on_key() const { return key_.empty() ? "" : " on key " + excerpt(key_, 60); }

void Anomalies::add(Violation kind, const std::string& what, std::vector<Witness> witnesses,
                    std::size_t count) {
  Found& found = found_[kind];
  found.count += count;
  if (found.examples.size() == limits_.counterexamples ||
      (!found.examples.empty() && found.examples.back().key == key_))
    return;
  const Names names = names_of(kind);
  Counterexample shown{.key = key_,
                       .anomaly = names.anomaly,
                       .sentence = names.title + on_key() + ": " + what + ".",
                       .calls_in_key = calls_};
  Requests::Buffer buffer;
  const std::int64_t offending = requests_.invocation(witnesses.back().request.at(), buffer).index;
  add_calls(shown, requests_, std::move(witnesses));
  for (std::size_t i = 0; i < shown.calls.size(); ++i)
    if (shown.calls[i].index == offending) shown.blocked.push_back({i, names.anomaly});
  found.examples.push_back(std::move(shown));
}

void Anomalies::doubt(std::string_view code, const std::string& why) {
  if (doubt_.empty()) doubt_ = {code, why};
}

Verdict Anomalies::verdict(std::string checker, const std::string& summary) const {
  Verdict verdict{
      .checker = std::move(checker), .reason = summary, .check_time = Clock::now() - begun_};
  if (found_.empty()) {
    verdict.cause = doubt_;
    if (!doubt_.empty()) verdict.outcome = Outcome::unknown;
    return verdict;
  }
  verdict.outcome = Outcome::invalid;
  std::string counts;
  std::size_t rounds = 0;
  for (const auto& [kind, found] : found_) {
    counts +=
        (counts.empty() ? "" : ", ") + std::to_string(found.count) + " " + names_of(kind).anomaly;
    rounds = std::max(rounds, found.examples.size());
  }
  verdict.reason = counts + "; " + summary;
  // Every kind is shown once before any is shown twice.
  for (std::size_t round = 0; round < rounds; ++round)
    for (const auto& [kind, found] : found_)
      if (round < found.examples.size() &&
          verdict.counterexamples.size() < limits_.counterexamples) {
        verdict.counterexamples.push_back(found.examples[round]);
        if (found.count > 1)
          verdict.counterexamples.back().sentence +=
              " The history has " + std::to_string(found.count) + " such cases.";
      }
  return verdict;
}

}  // namespace clew::messaging
