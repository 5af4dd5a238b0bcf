#pragma once

#include <optional>
#include <string>
#include <vector>

#include "reports/results/results.h"

namespace clew {

// The time and window that a counterexample, or a verdict without one, gives by itself.
RunFinding finding_of(const Verdict& verdict, const Counterexample& shown);
RunFinding finding_of(const Results& results, const Verdict& verdict);

// Adds the faults, elections and restarts of its window, and the leader. The last election before
// the window joins its `node_events`. `logged` elections take the place of the polled ones of the
// same node and term.
void add_surroundings(RunFinding& finding, const Results& results,
                      const std::vector<ClusterEvent>& logged = {});

// The same for all findings, in place of what they had.
void set_surroundings(Results& results, const std::vector<ClusterEvent>& logged);

// The stored finding of a counterexample; derived if the results are older than findings.
RunFinding finding_for(const Results& results, const Counterexample& shown);

// What a report shows: the finding of its first sentence, then the earliest one of each other
// checker, diagnosis or anomaly, and any that is the earliest of all.
std::vector<RunFinding> main_findings(const Results& results);

// Plug-ins written for 0.3 take it as a pointer into Results::leaders. That is null for a leader
// whom only the logs show.
struct KnownLeader : std::optional<LeaderSpan> {
  const LeaderSpan* polled = nullptr;

  operator const LeaderSpan*() const { return polled; }  // NOLINT(google-explicit-constructor)
  bool operator==(std::nullptr_t) const { return !has_value(); }
};

// The leader that `node` was or followed all through [from, to]; nothing if that is not known.
KnownLeader leader_at(const Results& results, const std::string& node, Nanos from, Nanos to);

// "lost write", or the anomaly where there is no diagnosis: "members differ".
std::string finding_name(const RunFinding& finding);
// "at 4.930 s on n4, whose leader was n5 (term 5)"
std::string symptom_words(const RunFinding& finding);
// "partition {n1}|{n2,n3} (4.5–5.9 s), pause n1 (4.6–7.0 s)"; of many, how many of each kind.
std::string window_faults(const Results& results, const RunFinding& finding);
// A sentence for a window without faults; empty for one with, and for a history from elsewhere.
std::string without_faults(const Results& results, const RunFinding& finding);
// "At least 12 of 2,956 acknowledged writes were lost, on 6 keys."; empty if there is no count.
std::string lost_writes_sentence(const Results& results);

// One line of a window's chronology, which also has what last happened to the finding's node.
struct WindowLine {
  Nanos at{};
  std::string text{};
  const FaultRecord* fault = nullptr;
  bool is_central =
      false;  // An end of the window, the first suspect, or the last of its kind on the node.
};
std::vector<WindowLine> chronology(const Results& results, const RunFinding& finding);

}  // namespace clew
