#include "checkers/promised.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "checkers/linearizability/partition.h"
#include "harness/verbs.h"

namespace clew {
namespace {

// Beyond so many events nobody waits for an answer about one key.
constexpr std::size_t most_events = 4'000'000;

// One call of the key that is judged; positions in History::ops().
struct Asked {
  std::size_t at = 0, end = History::none;
};

class PromisedKey {
 public:
  PromisedKey(const History& history, const KeyEvents& key, const std::vector<Verb>& verbs)
      : history_(history), verbs_(verbs) {
    for (const std::uint32_t at : key.events) {
      if (op(at).kind == Kind::invoke) calls_.push_back({at, history.completion(at)});
      next_process_ = std::max(next_process_, op(at).process + 1);
    }
  }

  // Reads as if they had been asked at the very beginning, each by a client of its own.
  History with_stale_reads() {
    std::vector<Op> begun, rest;
    const Nanos begin = calls_.empty() ? Nanos{} : op(calls_.front().at).time;
    for (const Asked& call : calls_) {
      if (!only_reads(op(call.at).f)) {
        rest.push_back(op(call.at));
        if (call.end != History::none) rest.push_back(op(call.end));
      } else if (call.end != History::none && op(call.end).kind == Kind::ok) {
        Op asked = op(call.at), answer = op(call.end);
        asked.process = answer.process = next_process_++;
        asked.time = begin;
        begun.push_back(std::move(asked));
        rest.push_back(std::move(answer));
      }
    }
    begun.insert(begun.end(), std::make_move_iterator(rest.begin()),
                 std::make_move_iterator(rest.end()));
    return in_time(std::move(begun));
  }

  // Each answer under a key of its own, with all changes that may be behind it, of which nobody
  // knows whether they lasted. Of equal answers the first: later ones have more behind them.
  // Nothing: there are too many.
  std::optional<History> answers_alone() {
    std::vector<Asked> answers;
    for (const Asked& call : calls_)
      if (call.end != History::none && op(call.end).kind == Kind::ok &&
          shows(verbs_, op(call.at).f))
        answers.push_back(call);
    std::sort(answers.begin(), answers.end(),
              [](const Asked& a, const Asked& b) { return a.end < b.end; });
    std::set<std::string> seen;
    std::vector<Op> ops;
    for (const Asked& answer : answers) {
      const Op& told = op(answer.end);
      if (!seen.insert(told.f + " " + to_json(op(answer.at).value) + " " + to_json(told.value))
               .second)
        continue;
      const std::string key = told.key + " #" + std::to_string(told.index);
      for (const Asked& call : calls_) {
        if (call.at > answer.end) break;
        if (call.at != answer.at && may_have_changed(call))
          add(ops, op(call.at), key, next_process_++);
      }
      add(ops, op(answer.at), key, next_process_);
      add(ops, told, key, next_process_++);
      if (ops.size() > most_events) return std::nullopt;
    }
    return in_time(std::move(ops));
  }

  bool has_transactions() const {
    return std::any_of(calls_.begin(), calls_.end(),
                       [this](const Asked& call) { return op(call.at).f == "txn"; });
  }

 private:
  const Op& op(std::size_t at) const { return history_.ops()[at]; }
  bool only_reads(const std::string& f) const { return shows(verbs_, f) && !changes(verbs_, f); }
  bool may_have_changed(const Asked& call) const {
    return changes(verbs_, op(call.at).f) &&
           (call.end == History::none || op(call.end).kind != Kind::fail);
  }
  static void add(std::vector<Op>& ops, Op op, const std::string& key, std::int64_t process) {
    op.key = key;
    op.process = process;
    ops.push_back(std::move(op));
  }
  // Of each process the order stays as it is.
  static History in_time(std::vector<Op> ops) {
    std::stable_sort(ops.begin(), ops.end(),
                     [](const Op& a, const Op& b) { return a.time < b.time; });
    return History(std::move(ops));
  }

  const History& history_;
  const std::vector<Verb>& verbs_;
  std::vector<Asked> calls_{};  // By invocation.
  std::int64_t next_process_ = 0;
};

// "client 2 on n3: read -> 7 (op 250)"; the client as `history` knows him.
std::string told(const ShownCall& call, const History& history) {
  std::string who = client_name(call);
  for (const Op& op : history.ops())
    if (op.index == call.index) who = "client " + std::to_string(history.client(op.process));
  return who + (call.node.empty() ? "" : " on " + call.node) + ": " + call.text + " (op " +
         std::to_string(call.index) + ")";
}

ByPromise broken(const std::string& key, const Verdict& verdict, const History& history) {
  ByPromise out{.outcome = Outcome::invalid, .reason = key.empty() ? "" : "on key " + key + " "};
  if (verdict.counterexamples.empty()) return out.reason += "no order explains the responses", out;
  const Counterexample& shown = verdict.counterexamples.front();
  out.reason += shown.anomaly.empty() ? "no order explains the responses" : shown.anomaly;
  for (const Blocked& blocked : shown.blocked)
    if (shown.calls[blocked.call].outcome != Kind::info)
      return out.reason += ", " + told(shown.calls[blocked.call], history), out;
  if (!shown.calls.empty()) out.reason += ", " + told(shown.calls.back(), history);
  return out;
}

ByPromise judge_key(const Checker& checker, const KeyEvents& key, const History& history,
                    const Promise& promise, const std::vector<Verb>& verbs, const Limits& limits,
                    const std::stop_token& stop) {
  PromisedKey asked(history, key, verbs);
  Verdict verdict = check_safely(checker, asked.with_stale_reads(), limits, stop);
  // Who keeps more than was promised keeps it.
  if (promise.level == Guaranteed::lost_writes && verdict.outcome != Outcome::valid) {
    const std::optional<History> alone = asked.answers_alone();
    if (!alone)
      return {Outcome::unknown, "there are too many operations on key " + key.key,
              "there-are-too-many-operations-on-key-" + key.key};
    verdict = check_safely(checker, *alone, limits, stop);
    // One that two transactions have changed at once holds parts of both.
    if (verdict.outcome == Outcome::invalid && asked.has_transactions())
      return {Outcome::unknown,
              "transactions on key " + key.key + " may have counted on values that were lost",
              "transactions-on-key-" + key.key + "-may-have-counted-on-values-that-were-lost"};
  }
  if (verdict.outcome == Outcome::unknown)
    return {Outcome::unknown, verdict.cause, verdict.cause.code()};
  return verdict.outcome == Outcome::valid ? ByPromise{} : broken(key.key, verdict, history);
}

// A client that sees changes go back breaks the order of its session.
ByPromise judge_sessions(const Verdict& strict) {
  if (std::ranges::count(strict.guarantees, "sequential consistency", &Guarantee::name) == 0)
    return {Outcome::unknown, "the order in which each client saw the writes was not checked",
            "session-order-not-checked"};
  for (const Guarantee& guarantee : strict.guarantees)
    if (guarantee.name == "sequential consistency" && guarantee.outcome != Outcome::valid)
      return {guarantee.outcome,
              (guarantee.key.empty() ? "" : "on key " + guarantee.key + " ") +
                  "no order of writes fits what each client saw: " + guarantee.reason,
              (guarantee.key.empty() ? "" : "on-key-" + guarantee.key + "-") +
                  "no-order-of-changes-fits-what-each-client-saw"};
  return {};
}

}  // namespace

ByPromise judge_by_promise(const Checker& checker, const Verdict& strict, const History& history,
                           const Promise& promise, const std::vector<Verb>& verbs,
                           const Limits& limits, const std::stop_token& stop) {
  if (strict.checker != "linearizable") {
    if (promise.level == Guaranteed::lost_writes)
      return {Outcome::unknown, "it is unknown whether lost writes explain this: " + strict.reason,
              "nobody-can-tell-whether-lost-writes-explain-this"};
    if (strict.checker == "transactions")
      return {Outcome::unknown, "it declares no isolation level", "no-isolation-level-declared"};
    const auto is_of_no_past = [](const Counterexample& each) {
      return each.anomaly == "never-announced";
    };
    if (strict.checker == "presence" &&
        std::none_of(strict.counterexamples.begin(), strict.counterexamples.end(), is_of_no_past))
      return {Outcome::unknown, "the instances that were found may be stale data",
              "who-was-found-may-have-been-read-from-the-past"};
    return {strict.outcome, strict.reason};
  }
  Limits quick = limits;
  quick.proven = {};
  quick.proofs = false;
  quick.counterexamples = 1;
  quick.explaining = std::min<Nanos>(limits.explaining, std::chrono::milliseconds(300));
  const Deadline deadline = Clock::now() + std::min<Nanos>(limits.time, std::chrono::hours(24));
  ByPromise out;
  const auto heed = [&out](ByPromise found) {
    if (found.outcome > out.outcome) out = std::move(found);
  };
  std::set<std::string> decided;
  for (const KeyVerdict& key : strict.keys)
    if (key.outcome == Outcome::valid) decided.insert(key.key);
  for (const KeyEvents& key : partition(history)) {
    if (decided.contains(key.key)) continue;
    quick.time = left(deadline);
    if (quick.time <= Nanos{0}) {
      heed({Outcome::unknown, "time limit", cause_code::time_limit});
      break;
    }
    heed(judge_key(checker, key, history, promise, verbs, quick, stop));
    if (out.outcome == Outcome::invalid) return out;
  }
  if (promise.level == Guaranteed::session_order) heed(judge_sessions(strict));
  return out;
}

}  // namespace clew
