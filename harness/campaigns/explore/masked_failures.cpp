#include "harness/campaigns/explore/masked_failures.h"

#include <algorithm>
#include <utility>

#include "harness/campaigns/explore/tuning.h"
#include "reports/results/causes.h"
#include "reports/results/circumstances.h"
#include "reports/results/defects.h"

namespace clew::explore {

bool MaskedFailures::see(const RunPlan& plan, const RunRecord& trial, Exploration& exploration) {
  if (!trial.results) return false;
  const std::size_t before = size();
  for (Results& failure : later_failures(*trial.results)) {
    const FailureIdentity identity = identity_of(failure);
    const std::string circumstances = circumstances_of(failure);
    const auto same = std::ranges::find_if(examples_, [&](const Example& it) {
      return it.finding.circumstances == circumstances &&
             stands_for(identity_of(it.finding.results), identity);
    });
    if (same != examples_.end())
      ++same->finding.runs;
    else if (size() < tuning::most_findings &&
             finding_with(exploration.findings, failure, circumstances) == nullptr)
      examples_.push_back({{.cause = identity.name,
                            .results = std::move(failure),
                            .found_after = exploration.took,
                            .circumstances = circumstances,
                            .follows = identity_of(*trial.results).name},
                           plan,
                           trial});
  }
  return size() > before;
}

std::vector<MaskedFailures::Example> MaskedFailures::take(std::vector<ExploredFinding>& findings) {
  std::erase_if(examples_, [&](const Example& it) {
    return finding_with(findings, it.finding.results, it.finding.circumstances) != nullptr;
  });
  return std::exchange(examples_, {});
}

}  // namespace clew::explore
