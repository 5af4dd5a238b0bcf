#pragma once

#include <string>
#include <utility>
#include <vector>

#include "reports/results/results.h"

namespace clew {

// What faults and leaders have to do with a counterexample: the sentences that
// the banner, the text summary and the pages share.

// "partition {n1,n2}|{n3,n4,n5}", "kill n2"; the planned target where nothing was hit.
std::string fault_label(const FaultRecord& fault);

// `text` with "kill n2 at 4.100 s" for each id such as "lone-leader#1/kill".
std::string with_fault_labels(const Results& results, std::string text);

// Whether another of results.faults does the same all through it, as when a scenario prolongs a cut
// with a second one. Lists name only that other one.
bool is_subsumed(const Results& results, const FaultRecord& fault);

// Whether it certainly was in force at some time between `from` and `to`, both included.
bool in_force(const FaultRecord& fault, Nanos from, Nanos to);

// Two leaderships of different nodes, seen at the same time. `older` has the lower term.
struct Overlap {
  LeaderSpan older{}, newer{};
  Nanos from{}, to{};
};
std::vector<Overlap> overlaps(const std::vector<LeaderSpan>& leaders);

// From the first invocation to the last known return or, if later, the last invocation.
std::pair<Nanos, Nanos> window(const Counterexample& shown);

// "n1 claimed to lead term 1 while n3 led term 2". Empty if no leader was seen in that time.
std::string leadership(const Results& results, Nanos from, Nanos to, const std::string& group = {});

// "These 3 of 1,857 operations on the key show it; fewer do not."
std::string how_small(const Counterexample& shown);

// Whether this call fits nowhere; the reason, or nullptr.
const Blocked* blocked_at(const Counterexample& shown, std::size_t call);

// The number of each call in the order, or in the cycle, from 1; 0: it has none.
std::vector<std::size_t> call_numbers(const Counterexample& shown);

// Every counterexample of every checker, in their order.
std::vector<const Counterexample*> counterexamples(const Results& results);

// Totals over all checkers that judge by key.
struct KeyCount {
  std::size_t total = 0, invalid = 0, unknown = 0;
};
KeyCount key_count(const Results& results);

// Faults of one kind: how many were planned and how many took effect.
struct FaultCount {
  std::string fault{};
  std::size_t planned = 0, verified = 0, not_healed = 0;
};
std::vector<FaultCount> fault_counts(const Results& results);
// The warning for a kind of which some or all had no effect.
std::string shortfall_warning(const FaultCount& count);

// Which calls of a long counterexample to show: at most `limit`, around the last one that is
// blocked. [first, last).
std::pair<std::size_t, std::size_t> shown_range(const Counterexample& shown, std::size_t limit);

}  // namespace clew
