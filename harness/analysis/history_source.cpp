#include "harness/analysis/history_source.h"

#include <algorithm>

#include "harness/analysis/assemble.h"
#include "reports/results/ruling.h"

namespace clew {

void HistorySource::finish(Results& results, const Limits& limits, const std::stop_token& stop,
                           std::vector<Verdict> of_oracles, std::vector<RuledFinding> found,
                           const Elections& elections) {
  results.verdicts.clear();
  results.findings.clear();
  check(results, limits, stop);
  std::ranges::move(of_oracles, std::back_inserter(results.verdicts));
  add_oracle_findings(results, std::move(found));
  list_findings(results);
  const bool has_failed = !results.findings.empty();
  const std::vector<ClusterEvent> won = elections && (has_failed || !results.leaders.empty())
                                            ? elections()
                                            : std::vector<ClusterEvent>{};
  // Polls miss short reigns, and most of them in the simulator.
  std::vector<LeaderSpan> reigns;
  reigns.reserve(won.size());
  for (const ClusterEvent& it : won)
    if (it.at != never) reigns.push_back({it.node, it.term, it.at, it.at, false, it.group});
  results.leader_changes = std::max(results.leader_changes, count_leader_changes(reigns));
  for (GroupSummary& group : results.groups)
    group.logged_elections =
        static_cast<std::uint64_t>(std::ranges::count(won, group.name, &ClusterEvent::group));
  if (has_failed) diagnose_failure(results, won, limits, stop);
  conclude(results, !results.faults.empty());
}

}  // namespace clew
