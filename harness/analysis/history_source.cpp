#include "harness/analysis/history_source.h"

#include <algorithm>

#include "harness/analysis/assemble.h"
#include "harness/analysis/waive.h"

namespace clew {

void HistorySource::finish(Results& results, const Limits& limits, const std::stop_token& stop,
                           std::vector<Verdict> of_oracles, const Elections& elections) {
  results.verdicts.clear();
  check(results, limits, stop);
  std::ranges::move(of_oracles, std::back_inserter(results.verdicts));
  if (std::ranges::any_of(results.verdicts, [&](const Verdict& verdict) {
        return counted_outcome(results, verdict) == Outcome::invalid;
      }))
    diagnose_failure(results, elections ? elections() : std::vector<ClusterEvent>{}, limits, stop);
  conclude(results, !results.faults.empty());
  apply_waivers(results, !results.faults.empty());
}

}  // namespace clew
