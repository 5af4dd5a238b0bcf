#pragma once

#include <optional>
#include <string>
#include <vector>

#include "reports/results/defects.h"
#include "reports/results/finding_account.h"
#include "reports/results/results.h"

namespace clew {

// The time and window that a counterexample, or a verdict without one, gives by itself.
RuledFinding finding_of(const Verdict& verdict, const Counterexample& shown);
RuledFinding finding_of(const Results& results, const Verdict& verdict);
// Makes a window from its time, and from the start of its window if that is not `never`.
void date_finding(RuledFinding& finding, const Results& results);

// The ids of the faults that were active in its window, in the order of application.
std::vector<std::string> window_faults(const Results& results, const RuledFinding& finding);

// Adds the faults, elections and restarts of its window, and the leader. The last election before
// the window joins its `node_events`. `logged` elections take the place of the polled ones of the
// same node and term.
void add_surroundings(RuledFinding& finding, const Results& results,
                      const std::vector<ClusterEvent>& logged = {});

// The same for all findings, in place of what they had.
void set_surroundings(Results& results, const std::vector<ClusterEvent>& logged);

// The leader that `node` was or followed all through [from, to]; nothing if that is not known.
std::optional<LeaderSpan> leader_at(const Results& results, const std::string& node, Nanos from,
                                    Nanos to, const std::string& group = {});

// Whether polls saw one leader all through [from, to] and no other, and no fault then may have
// separated one of `nodes` from it.
bool had_one_leader(const Results& results, const std::string& group,
                    const std::vector<std::string>& nodes, Nanos from, Nanos to);

// "lost write", or the anomaly where there is no diagnosis: "members differ".
std::string finding_name(const RuledFinding& finding);
// The sentence of a counterexample, headed by that name if it differs from the anomaly's.
std::string titled_sentence(const Counterexample& shown, const RuledFinding& finding);
// A sentence for a window without faults; empty for one with, and for a history from elsewhere.
std::string without_faults(const Results& results, const RuledFinding& finding);
// "At least 12 of 2,956 acknowledged writes were lost, on 6 keys."; empty if there is no count.
std::string lost_writes_sentence(const Results& results);

// One line of a window's chronology, which also has what last happened to the finding's node.
struct WindowLine {
  Nanos at{};
  std::string text{};
  const FaultRecord* fault = nullptr;
  bool is_central =
      false;  // An end of the window, the first suspect, or the last of its kind on the node.
  bool is_symptom = false;
};
std::vector<WindowLine> chronology(const Results& results, const RuledFinding& finding);

}  // namespace clew
