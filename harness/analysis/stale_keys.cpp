#include "harness/analysis/stale_keys.h"

#include <algorithm>
#include <map>
#include <set>

#include "checkers/linearizability/partition.h"
#include "checkers/promised.h"
#include "harness/analysis/assemble.h"
#include "harness/analysis/later_reads.h"
#include "harness/records/diagnoses.h"
#include "harness/verbs.h"

namespace clew {
namespace {

bool is_graver_than_stale(const std::string& diagnosis) {
  return !diagnosis.empty() && diagnosis != stale_read_diagnosis;
}

// The writes of one key, and the last response to each kind of read after them. Empty if there is
// no such read. Old reads alone would also explain a write that is gone for good.
History writes_and_last_reads(const History& key, const std::vector<Verb>& verbs) {
  const auto ops = key.ops();
  std::set<std::size_t> kept;
  std::map<std::string, std::size_t> last_reads;
  for (std::size_t i = 0; i < ops.size(); ++i) {
    if (ops[i].kind != Kind::invoke) continue;
    const std::size_t end = key.completion(i);
    const bool succeeded = end != History::none && ops[end].kind == Kind::ok;
    if (changes(verbs, ops[i].f)) {
      kept.insert({i, end});
      if (succeeded) last_reads.clear();
    } else if (succeeded) {
      last_reads[ops[i].f + to_json(ops[i].value)] = i;
    }
  }
  if (last_reads.empty()) return {};
  for (const auto& [request, i] : last_reads) kept.insert({i, key.completion(i)});
  std::vector<Op> part;
  for (const std::size_t i : kept)
    if (i != History::none) part.push_back(ops[i]);
  return {std::move(part), key};
}

bool has_node_that_stays_behind(const History& key, const LaterReads& reads) {
  const auto ops = key.ops();
  std::map<std::string_view, const Op*> last;
  for (std::size_t i = 0; i < ops.size(); ++i)
    if (ops[i].kind == Kind::invoke && key.completion(i) != History::none &&
        ops[key.completion(i)].kind == Kind::ok)
      last[ops[i].node] = &ops[i];
  return std::ranges::any_of(last, [&](const auto& of_node) {
    const Op& op = *of_node.second;
    const auto found = reads.diagnose({.key = op.key, .calls = {{.index = op.index}}});
    return found && is_graver_than_stale(found->name);
  });
}

bool may_be_only_stale(const Results& results) {
  return !results.system.empty() && !is_incomplete(results) &&
         !(results.lost_writes && results.lost_writes->lost > 0) &&
         std::ranges::none_of(results.findings, [](const RuledFinding& finding) {
           return finding.diagnosis != empty_node_diagnosis &&
                  is_graver_than_stale(finding.diagnosis);
         });
}

}  // namespace

void find_stale_keys(Results& results, const History& history,
                     const std::vector<std::unique_ptr<Checker>>& checkers, const Limits& limits,
                     const std::stop_token& stop) {
  results.stale_keys.clear();
  const auto verdict = std::ranges::find(results.verdicts, "linearizable", &Verdict::checker);
  if (verdict == results.verdicts.end() || !has_finding(results, *verdict) ||
      limits.explaining == Nanos{0} || !may_be_only_stale(results))
    return;
  const Checker& checker =
      *checkers.at(static_cast<std::size_t>(verdict - results.verdicts.begin()));
  std::set<std::string_view> failing;
  for (const KeyVerdict& key : verdict->keys)
    if (key.outcome == Outcome::invalid) failing.insert(key.key);
  const LaterReads reads(history, *verdict, results);
  // With a waiver the exit code depends on the answer, which is then more than an explanation.
  const bool decides =
      std::ranges::count(results.known_issues, stale_read_diagnosis, &KnownIssue::diagnosis) > 0;
  const Deadline deadline =
      Clock::now() +
      std::min<Nanos>(decides ? limits.time : limits.explaining, std::chrono::hours(24));
  for (const KeyEvents& events : partition(history)) {
    if (!failing.contains(events.key)) continue;
    const Limits quick{.time = left(deadline),
                       .memory_bytes = limits.memory_bytes,
                       .threads = 1,
                       .counterexamples = 0,
                       .explaining = Nanos{0}};
    if (quick.time <= Nanos{0} || stop.stop_requested()) break;
    std::vector<Op> ops;
    ops.reserve(events.events.size());
    for (const std::uint32_t at : events.events) ops.push_back(history.ops()[at]);
    const History key(std::move(ops), history), ending = writes_and_last_reads(key, results.verbs);
    if (!ending.empty() && !has_node_that_stays_behind(key, reads) &&
        check_safely(checker, ending, quick, stop).outcome == Outcome::valid &&
        judge_by_promise(checker, {.checker = verdict->checker}, key,
                         {.level = Guaranteed::stale_reads}, results.verbs, quick, stop)
                .outcome == Outcome::valid)
      results.stale_keys.push_back(events.key);
  }
  std::ranges::sort(results.stale_keys);
}

}  // namespace clew
