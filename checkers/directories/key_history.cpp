#include "checkers/directories/key_history.h"

#include <algorithm>
#include <limits>
#include <map>
#include <set>
#include <unordered_map>

#include "checkers/check_budget.h"
#include "checkers/directories/key_facts.h"
#include "checkers/directories/nested_transaction.h"
#include "checkers/directories/query.h"
#include "checkers/directories/selection.h"
#include "checkers/directories/watched_versions.h"
#include "checkers/linearizability/merged_verdict.h"
#include "checkers/models/arguments.h"
#include "checkers/models/directory.h"
#include "checkers/scan.h"
#include "harness/records/key_kinds.h"

namespace clew {
namespace {

using key_facts::Contradiction;
using key_facts::KeyFacts;
using key_facts::revision_text;
using key_facts::Source;

// What a watch asked for.
class WatchScope {
 public:
  explicit WatchScope(const Op& request) {
    if (request.f != "watch-filtered") {
      revision_ = integer_of(request, request.value, "a revision");
      return;
    }
    const auto text = [&](const char* name) {
      return selection::part_of(request, request.value, name, &Value::is_text);
    };
    revision_ = selection::part_of(request, request.value, "revision", &Value::is_int).as_int();
    first_ = Directory::key_number(text("from"));
    end_ = Directory::key_number(text("to"));
    puts_ = text("events") != Value("deletes");
    deletes_ = text("events") != Value("puts");
  }

  std::int64_t revision() const { return revision_; }
  bool admits(std::size_t key, bool is_delete) const {
    return key >= first_ && key < end_ && (is_delete ? deletes_ : puts_);
  }
  bool has_all_events_of(std::size_t key) const { return admits(key, false) && admits(key, true); }

 private:
  std::int64_t revision_ = 0;
  std::size_t first_ = 0, end_ = Directory::keys;
  bool puts_ = true, deletes_ = true;
};

// Turns the operations on one directory into facts.
class DirectoryFacts {
 public:
  void invoke(const Op& op) {
    if (is_outside_model(op.f)) return;
    const auto input = Directory::parse_input(op, values_);
    if (!input) return;  // The linearizability checker reports it.
    for (const Directory::Step& put : puts_of(*input)) keys_[put.key].may_write(put.value);
  }

  std::optional<Contradiction> complete(const Op& request, const Op& response) {
    if (response.kind == Kind::info || request.f == "compact" || request.f == "check-api" ||
        tests_expiry(request.f))
      return std::nullopt;
    source_ = std::make_shared<ShownCall>(
        ShownCall{.index = request.index,
                  .process = request.process,
                  .node = response.served_by.empty() ? request.node : response.served_by,
                  .f = request.f,
                  .invoked = request.time,
                  .returned = response.time,
                  .outcome = response.kind});
    if (auto wrong = learn(request, response))
      return Contradiction{wrong->anomaly, wrong->what, {source_}};
    for (std::size_t key = 0; key < Directory::keys; ++key) {
      auto found = keys_[key].new_contradiction(values_);
      if (!found) continue;
      found->key = Directory::key_name(key);
      found->what = "key " + found->key + " " + found->what;
      return found;
    }
    return std::nullopt;
  }

  std::int64_t last_revision() const {
    std::int64_t last = 0;
    for (const KeyFacts& key : keys_) last = std::max(last, key.last_revision());
    return last;
  }

  std::size_t bytes() const {
    constexpr std::size_t per_fact = 200;
    std::size_t sum = sizeof(*this) + values_.bytes();
    for (const KeyFacts& key : keys_) sum += per_fact * key.size();
    return sum;
  }

 private:
  using Do = Directory::Do;

  static std::vector<Directory::Step> puts_of(const Directory::Input& input) {
    if (input.does != Do::put && input.does != Do::transact) return {};
    std::vector<Directory::Step> puts{{input.does, input.key, input.value}};
    puts.insert(puts.end(), input.then.begin(), input.then.end());
    puts.insert(puts.end(), input.otherwise.begin(), input.otherwise.end());
    std::erase_if(puts, [](const Directory::Step& step) { return step.does != Do::put; });
    return puts;
  }

  void holds(std::uint8_t key, std::int64_t revision, Atom value, bool changed = false) {
    if (revision > 0) keys_[key].holds(revision, {value, changed, source_});
  }

  // Returns what is wrong with the response by itself.
  std::optional<Contradiction> learn(const Op& request, const Op& response) {
    if (is_outside_model(request.f)) {
      if (response.kind != Kind::ok) return std::nullopt;
      if (request.f == "query") return learn_query(request, response);
      if (request.f == "transact-nested") return check_nested(request, response);
      if (request.f == "watch-versions") return check_versions(request, response);
      if (is_watch(request.f)) return learn_events(WatchScope(request), response);
      const std::int64_t revision = integer_of(request, request.value, "a revision");
      return learn_range({.does = Do::scan}, revision, response);
    }
    const auto input = Directory::parse_input(request, values_);
    if (!input) return std::nullopt;
    if (response.kind == Kind::fail) {
      for (const Directory::Step& put : puts_of(*input)) keys_[put.key].never_written(put.value);
      return std::nullopt;
    }
    if (input->does == Do::scan) return learn_range(*input, response.revision, response);
    const Directory::Output output = Directory::parse_output(*input, response, values_);
    learn_outcome(*input, output, response.revision);
    if (input->does != Do::transact) return std::nullopt;
    return learn_previous(output.succeeded ? input->then : input->otherwise, response);
  }

  static std::optional<Contradiction> check_nested(const Op& request, const Op& response) {
    const auto wrong = wrong_in_nested_transaction(request, response);
    if (!wrong) return std::nullopt;
    return Contradiction{"wrong-transaction-result", "a nested transaction " + *wrong};
  }

  static std::optional<Contradiction> check_versions(const Op& request, const Op& response) {
    const auto wrong = wrong_in_watched_versions(request, response);
    if (!wrong) return std::nullopt;
    return Contradiction{"broken-version-sequence", "a watch of all directories " + *wrong};
  }

  std::optional<Contradiction> learn_query(const Op& request, const Op& response) {
    if (const auto wrong = wrong_in_query(request, response))
      return Contradiction{"wrong-query-result", "a query " + *wrong};
    return learn_range(
        {.does = Do::scan}, response.revision,
        {.f = response.f, .key = response.key, .value = whole_directory_in(response)});
  }

  // The values that a transaction's writes have replaced.
  std::optional<Contradiction> learn_previous(std::vector<Directory::Step> steps,
                                              const Op& response) {
    const Value* previous = response.value.find("previous");
    if (previous == nullptr || !previous->is_list()) return std::nullopt;
    std::erase_if(steps, [](const Directory::Step& step) { return step.does == Do::get; });
    const Value::List& replaced = previous->as_list();
    if (replaced.size() != steps.size())
      return Contradiction{"wrong-transaction-result",
                           "a transaction has not one result for each write"};
    // Deletes of absent keys alone make no revision.
    const bool changed = std::ranges::count(steps, Do::put, &Directory::Step::does) > 0 ||
                         !std::ranges::all_of(replaced, &Value::is_nil);
    std::set<std::uint8_t> written;
    for (std::size_t i = 0; i < steps.size() && changed; ++i)
      if (written.insert(steps[i].key).second)
        holds(steps[i].key, response.revision - 1, values_.intern(replaced[i]));
    return std::nullopt;
  }

  void learn_outcome(const Directory::Input& input, const Directory::Output& output,
                     std::int64_t revision) {
    if (input.does == Do::get) holds(input.key, revision, output.entries.front().value);
    if (input.does == Do::put && output.succeeded) holds(input.key, revision, input.value, true);
    if (input.does == Do::put && !output.succeeded) keys_[input.key].never_written(input.value);
    if (input.does == Do::erase || input.does == Do::erase_range)
      for (std::uint8_t key = input.key; key < input.end; ++key)
        holds(key, revision, nil_atom, output.deleted == input.end - input.key);
    if (input.does == Do::transact) learn_transaction(input, output, revision);
  }

  void learn_transaction(const Directory::Input& input, const Directory::Output& output,
                         std::int64_t revision) {
    for (const Directory::Step& step : output.succeeded ? input.otherwise : input.then)
      if (step.does == Do::put) keys_[step.key].never_written(step.value);
    std::map<std::uint8_t, std::pair<Atom, bool>> after;  // Each key's value; whether it was put.
    std::size_t gets = 0;
    for (const Directory::Step& step : output.succeeded ? input.then : input.otherwise) {
      if (step.does != Do::get)
        after[step.key] = {step.value, step.does == Do::put};
      else if (gets < output.entries.size())
        after.try_emplace(step.key, output.entries[gets++].value, false);
    }
    for (const auto& [key, left] : after) holds(key, revision, left.first, left.second);
  }

  std::optional<Contradiction> learn_range(const Directory::Input& input, std::int64_t revision,
                                           const Op& response) {
    const std::vector<Directory::Entry> entries =
        Directory::parse_output(input, response, values_).entries;
    std::uint8_t next = input.key;
    for (std::size_t i = 0; i < entries.size(); ++i) {
      const auto [key, value] = entries[i];
      if (key < next || key >= input.end)
        return Contradiction{"wrong-range", "a range has keys out of order or outside its bounds"};
      for (; next < key; ++next) holds(next, revision, nil_atom);
      holds(next++, revision, value);
      const Value::List& items = response.value.as_list()[i].as_list();
      if (items.size() < 3 || !items[2].is_int()) continue;
      const std::int64_t modified = items[2].as_int();
      if (revision > 0 && modified > revision)
        return Contradiction{"wrong-modified-revision", "a read at " + revision_text(revision) +
                                                            " has key " + Directory::key_name(key) +
                                                            " as modified at " +
                                                            revision_text(modified)};
      holds(key, modified, value, true);
      if (modified > 0) keys_[key].unmodified(modified, revision, value, source_);
      if (items.size() < 5 || !items[3].is_int() || !items[4].is_int()) continue;
      const std::int64_t created = items[3].as_int(), version = items[4].as_int();
      if (created < 1 || version < 1 || version - 1 > modified - created ||
          (version == 1 && created != modified))
        return Contradiction{"wrong-version", "a read has key " + Directory::key_name(key) +
                                                  " as created at " + revision_text(created) +
                                                  " and modified at " + revision_text(modified) +
                                                  ", with version " + std::to_string(version)};
      keys_[key].exists(created, modified, source_);
    }
    if (input.limit <= 0 || std::ssize(entries) < input.limit)
      for (; next < input.end; ++next) holds(next, revision, nil_atom);
    return std::nullopt;
  }

  std::optional<Contradiction> learn_events(const WatchScope& scope, const Op& response) {
    const std::int64_t from = scope.revision();
    const std::string needs = "a list of [revision, key, value] as its response";
    if (!response.value.is_list()) bad_value(response, needs);
    if (from < 1) bad_value(response, "a positive revision in its request");
    std::array<std::int64_t, Directory::keys> known{};  // The watch has all events up to there.
    known.fill(from - 1);
    std::int64_t last = from - 1, notified = 0;
    for (const Value& event : response.value.as_list()) {
      const std::size_t size = event.is_list() ? event.as_list().size() : 0;
      const bool is_progress = size == 1 && response.f == "watch-progress";
      if (size < 3 && !is_progress) bad_value(response, needs);
      const Value::List& items = event.as_list();
      const std::int64_t revision = integer_of(response, items[0], needs);
      if (is_progress) {
        notified = std::max(notified, revision);
        continue;
      }
      const std::uint8_t key = Directory::key_number(items[1]);
      const auto wrong = [&](const char* anomaly, const std::string& why) {
        return Contradiction{anomaly, "a watch from " + revision_text(from) + " has the event " +
                                          to_text(event) + why};
      };
      if (key == Directory::keys) return wrong("never-written", ", of a key that no client wrote");
      if (!scope.admits(key, items[2].is_nil()))
        return wrong("unwanted-event", ", which its filter excludes");
      if (revision < from) return wrong("event-out-of-order", ", which is older");
      if (revision < last)
        return wrong("event-out-of-order", " after one of " + revision_text(last));
      if (revision <= notified)
        return wrong("event-after-progress",
                     " after a progress notification of " + revision_text(notified));
      if (revision == known[key]) return wrong("repeated-event", " twice");
      if (scope.has_all_events_of(key)) keys_[key].unchanged(known[key], revision - 1, source_);
      holds(key, revision, values_.intern(items[2]), true);
      if (items.size() > 3) holds(key, revision - 1, values_.intern(items[3]));
      known[key] = last = revision;
    }
    for (std::size_t key = 0; key < Directory::keys; ++key)
      if (scope.has_all_events_of(key))
        keys_[key].unchanged(known[key], std::max(last, notified), source_);
    return std::nullopt;
  }

  Values values_;
  std::array<KeyFacts, Directory::keys> keys_;
  Source source_;  // The operation that is being read.
};

class KeyHistoryStream final : public Stream, public EventScan {
 public:
  explicit KeyHistoryStream(std::size_t remembered, Budget budget = {})
      : remembered_(remembered), budget_(std::move(budget)) {}

  void feed(const Op& op) override {
    if (op.process < 0 || violation_ || kind_of_key(op.key) != KeyKind::directory) return;
    if (op.kind == Kind::invoke) return see({op, open_[op.process] = op});
    if (const auto request = open_.extract(op.process)) see({op, request.mapped()});
  }
  void see(const ClientEvent& event) override {
    const Op& op = event.op;
    if (violation_ || kind_of_key(op.key) != KeyKind::directory || budget_.over(0) != nullptr)
      return;
    DirectoryFacts* facts = facts_of(op.key);
    if (facts == nullptr) return;
    if (op.kind == Kind::invoke) return facts->invoke(op);
    if (auto found = facts->complete(event.invocation, op)) {
      contradiction_ = std::move(*found);
      violation_ = Violation{op.key, op.time};
    }
  }
  void finish() override {}
  void stop() override {}
  Outcome outcome() const override {
    if (violation_) return Outcome::invalid;
    return forgotten_ < 0 ? Outcome::valid : Outcome::unknown;
  }
  const std::optional<Violation>& violation() const override { return violation_; }
  std::uint64_t judged() const override { return 0; }  // The linearizability checker counts them.
  std::size_t bytes() const override {
    std::size_t sum = 0;
    for (const auto& [number, facts] : directories_) sum += facts.bytes();
    return sum;
  }

  std::int64_t last_revision() const {
    std::int64_t last = 0;
    for (const auto& [number, facts] : directories_) last = std::max(last, facts.last_revision());
    return last;
  }
  const Contradiction& contradiction() const { return contradiction_; }

 private:
  DirectoryFacts* facts_of(const std::string& key) {
    if (directories_.size() > remembered_) {
      forgotten_ = directories_.begin()->first;
      directories_.erase(directories_.begin());
    }
    const std::int64_t number = std::stoll(key.substr(std::string_view(directory_prefix).size()));
    return number <= forgotten_ ? nullptr : &directories_[number];
  }

  std::size_t remembered_;
  Budget budget_;
  std::map<std::int64_t, DirectoryFacts> directories_;
  std::int64_t forgotten_ = -1;  // All directories up to this number.
  std::unordered_map<std::int64_t, Op> open_;
  std::optional<Violation> violation_;
  Contradiction contradiction_;
};

std::string whole_text(const Op& request, const Op& response) {
  std::string text = request.f + (request.value.is_nil() ? "" : " " + to_text(request.value));
  if (response.value != request.value && request.f != "watch-versions")
    text += " -> " + to_text(response.value);
  return response.revision == 0 ? text : text + " (" + revision_text(response.revision) + ")";
}

// Of a long operation, only what it says about `key`: "watch-from 7 -> b: 452 at 9".
std::string text_about(const std::string& key, const Op& request, const Op& response) {
  std::string text = request.f + (request.value.is_int() ? " " + to_text(request.value) : "");
  const bool watch = is_watch(request.f);
  if (watch || request.f == "range" || request.f == "range-at" || request.f == "scan") {
    std::string entries;
    for (const Value& entry : response.value.is_list() ? response.value.as_list() : Value::List{}) {
      if (!entry.is_list() || entry.as_list().size() < (watch ? 3U : 2U)) continue;
      const Value::List& items = entry.as_list();
      if (items[watch ? 1 : 0] != Value(key)) continue;
      entries += (entries.empty() ? "" : ", ") + to_text(items[watch ? 2 : 1]) +
                 (items.size() > 2 ? " at " + to_text(items[watch ? 0 : 2]) : "");
    }
    text += " -> " + key + ": " + (!entries.empty() ? entries : watch ? "no event" : "absent");
  }
  return response.revision == 0 ? text : text + " (" + revision_text(response.revision) + ")";
}

class KeyHistory final : public Checker {
 public:
  Verdict check(const History& history, const Limits& limits, std::stop_token stop) const override {
    const Budget budget = budget_from(limits, std::move(stop));
    const auto begin = Clock::now();
    Verdict verdict{.checker = "key-history"};
    KeyHistoryStream all(std::numeric_limits<std::size_t>::max(), budget);
    const auto is_on_directory = [](const Op& op) {
      return kind_of_key(op.key) == KeyKind::directory;
    };
    if (std::ranges::any_of(history.ops(), is_on_directory)) Scans({}, {&all}).see_all(history);
    if (!all.violation() && ends_early(budget, verdict)) return verdict;
    verdict.reason = reason_by_revisions(responses_with_revisions(history));
    if (const auto& violation = all.violation()) {
      verdict.outcome = Outcome::invalid;
      verdict.counterexamples = {counterexample(violation->key, all.contradiction(), history)};
      verdict.reason = verdict.counterexamples.front().sentence;
    }
    verdict.check_time = Clock::now() - begin;
    return verdict;
  }

  std::unique_ptr<Stream> stream() const override {
    constexpr std::size_t remembered = 1024;  // The load revisits far fewer.
    return std::make_unique<KeyHistoryStream>(remembered);
  }

 private:
  static Counterexample counterexample(const std::string& key, const Contradiction& found,
                                       const History& history) {
    Counterexample out{
        .key = key, .anomaly = found.anomaly, .sentence = "In " + key + ", " + found.what + "."};
    for (const Source& source : std::set(found.sources.begin(), found.sources.end())) {
      if (!source) continue;
      out.calls.push_back(*source);
      out.calls.back().client = history.client(source->process);
    }
    constexpr std::size_t longest_text = 40;
    const auto ops = history.ops();
    for (std::size_t i = 0; i < ops.size(); ++i)
      for (ShownCall& call : out.calls) {
        if (ops[i].kind != Kind::invoke || ops[i].process != call.process ||
            ops[i].time != call.invoked || ops[i].index != call.index ||
            history.completion(i) == History::none)
          continue;
        const Op& response = ops[history.completion(i)];
        call.text = whole_text(ops[i], response);
        if (!found.key.empty() && call.text.size() > longest_text)
          call.text = text_about(found.key, ops[i], response);
      }
    std::ranges::sort(out.calls, {},
                      [](const ShownCall& call) { return std::pair(call.invoked, call.index); });
    out.calls_in_key = static_cast<std::size_t>(std::ranges::count_if(
        history.ops(), [&](const Op& op) { return op.key == key && op.kind == Kind::invoke; }));
    return out;
  }
};

}  // namespace

std::unique_ptr<Checker> key_history() { return std::make_unique<KeyHistory>(); }

std::size_t responses_with_revisions(const History& history) {
  return static_cast<std::size_t>(std::ranges::count_if(history.ops(), [](const Op& op) {
    return op.process >= 0 && op.kind == Kind::ok && kind_of_key(op.key) == KeyKind::directory &&
           (op.revision != 0 || is_watch(op.f));
  }));
}

std::int64_t last_known_revision(const History& history) {
  KeyHistoryStream all(std::numeric_limits<std::size_t>::max());
  Scans({}, {&all}).see_all(history);
  return all.last_revision();
}

}  // namespace clew
