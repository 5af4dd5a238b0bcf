#include "checkers/linearizability/merged_verdict.h"

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <tuple>

namespace clew {
namespace {

constexpr std::string_view summary_engine = "summary";

std::string number(std::size_t count, const std::string& noun) {
  return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

std::string shown_key(const std::string& key) { return key.empty() ? "" : " on key " + key; }

Nanos last_response(const Counterexample& shown) {
  Nanos last = Nanos::min();
  for (const ShownCall& call : shown.calls)
    if (call.returned != Nanos::max()) last = std::max(last, call.returned);
  return last;
}

}  // namespace

bool is_summary(const KeyVerdict& entry) {
  return entry.engine == summary_engine && entry.key.starts_with('(');
}

std::size_t keys_in(const KeyVerdict& entry) {
  return is_summary(entry) ? std::strtoull(entry.key.c_str() + 1, nullptr, 10) : 1;
}

std::string reason_by_revisions(std::size_t responses) {
  return std::to_string(responses) + " responses with revisions agree on the history of each key";
}

std::string reason_by_keys(const Verdict& verdict) {
  std::size_t keys = 0, calls = 0, bad = 0;
  for (const KeyVerdict& key : verdict.keys) {
    keys += keys_in(key);
    calls += key.calls;
    if (key.outcome == verdict.outcome) bad += keys_in(key);
  }
  std::string dropped;
  if (verdict.dropped_calls > 0)
    dropped = " " + number(verdict.dropped_calls, "operation") +
              " that failed or read nothing took no part.";
  switch (verdict.outcome) {
    case Outcome::valid:
      if (calls == 0) return "There was nothing to check." + dropped;
      return "Each of " + number(keys, "key") + " has an order of its operations, " +
             number(calls, "operation") + " in all, that explains every response." + dropped;
    case Outcome::invalid: {
      std::string out = "No order explains the responses of " + std::to_string(bad) + " of " +
                        number(keys, "key") + ".";
      if (!verdict.counterexamples.empty())
        out += " First: " + verdict.counterexamples.front().sentence;
      return out + dropped;
    }
    case Outcome::unknown: break;
  }
  const KeyVerdict& worst = *hardest(verdict.keys);
  return "The check stopped (" + worst.cause + ")" + shown_key(worst.key) + " after " +
         std::to_string(worst.explained) + " of " + number(worst.events, "event") + "; " +
         std::to_string(bad) + " of " + number(keys, "key") + " undecided." + dropped;
}

void MergedVerdict::add(Verdict part, std::size_t with_revisions) {
  // Without a check against the promise, a part counts with its own outcome.
  const ByPromise promised =
      part.by_promise.value_or(ByPromise{part.outcome, part.cause, part.cause.code()});
  if (promised.outcome > by_promise_.outcome) by_promise_ = promised;
  has_promise_ |= part.by_promise.has_value();
  const bool own_error = part.cause.is(cause_code::internal_error);
  if (whole_.checker.empty() || part.outcome > whole_.outcome ||
      (own_error && whole_.outcome == Outcome::unknown)) {
    whole_.checker = part.checker;
    whole_.outcome = part.outcome;
    whole_.cause = part.cause;
    whole_.reason = part.reason;
    whole_.model = part.model;
  }
  whole_.exact &= part.exact;
  whole_.check_time += part.check_time;
  whole_.dropped_calls += part.dropped_calls;
  const bool by_key = part.checker == "linearizable";
  with_revisions_ += with_revisions;

  std::ranges::move(part.keys, std::back_inserter(whole_.keys));
  if (whole_.keys.size() > 2 * listed_keys_) trim_keys();
  std::vector<Counterexample>& shown = whole_.counterexamples;
  std::ranges::move(part.counterexamples, std::back_inserter(shown));
  // The shortest lead. A key history ends at its first contradiction.
  std::ranges::stable_sort(shown, {}, [by_key](const Counterexample& each) {
    return std::pair(by_key ? each.calls.size() : 0, last_response(each));
  });
  shown.resize(std::min(shown.size(), by_key ? counterexamples_ : 1));
}

void MergedVerdict::add_valid_key(KeyVerdict key, std::size_t dropped_calls,
                                  std::size_t with_revisions) {
  with_revisions_ += with_revisions;
  if (whole_.checker != "linearizable") return;
  whole_.dropped_calls += dropped_calls;
  whole_.keys.push_back(std::move(key));
  if (whole_.keys.size() > 2 * listed_keys_) trim_keys();
}

void MergedVerdict::trim_keys() {
  std::vector<KeyVerdict>& keys = whole_.keys;
  std::ranges::sort(keys, {}, [](const KeyVerdict& key) {
    return std::tuple(-static_cast<int>(key.outcome), key.key.size(), std::string_view(key.key));
  });
  for (; keys.size() > listed_keys_; keys.pop_back()) {
    const KeyVerdict& key = keys.back();
    auto& [count, sum] = unlisted_.at(static_cast<std::size_t>(key.outcome));
    ++count;
    sum.outcome = key.outcome;
    sum.cause = key.cause;
    sum.calls += key.calls;
    sum.unknown_calls += key.unknown_calls;
    sum.max_concurrency = std::max(sum.max_concurrency, key.max_concurrency);
    sum.check_time += key.check_time;
  }
}

Verdict MergedVerdict::take() {
  trim_keys();
  for (auto& [count, sum] : unlisted_) {
    if (count == 0) continue;
    sum.key = "(" + number(count, "other key") + ")";
    sum.engine = summary_engine;
    whole_.keys.push_back(std::move(sum));
  }
  if (has_promise_) whole_.by_promise = by_promise_;
  if (whole_.checker == "linearizable") {
    if (whole_.outcome != Outcome::unknown ||
        (hardest(whole_.keys) != nullptr && !whole_.cause.is(cause_code::internal_error)))
      whole_.reason = reason_by_keys(whole_);
  } else if (whole_.outcome == Outcome::valid) {
    whole_.reason = reason_by_revisions(with_revisions_);
  } else if (!whole_.counterexamples.empty()) {
    whole_.reason = whole_.counterexamples.front().sentence;
  }
  return std::move(whole_);
}

}  // namespace clew
