#include "harness/campaigns/batch/failure_history.h"

#include <algorithm>

#include "reports/results/causes.h"
#include "reports/results/earlier_runs.h"
#include "reports/results/fingerprint.h"

namespace clew {

const std::vector<FailureHistory::Run>& FailureHistory::runs_of(const std::filesystem::path& job) {
  const auto [it, fresh] = jobs_.try_emplace(job);
  if (!fresh) return it->second;
  std::vector<Run>& runs = it->second;
  each_earlier_run(job, before_, [&](const EarlierRun& run) {
    if (!run.problem.empty()) {
      left_out_.push_back("the history leaves out " + (job.filename() / run.stamp).string() +
                          ", which cannot be read: " + run.problem);
      return true;
    }
    const std::vector<std::string> found = fingerprints(run.results);
    runs.push_back(
        {digest_of(run.results), {found.begin(), found.end()}, violation_causes(run.results)});
    return true;
  });
  return runs;
}

Novelty FailureHistory::novelty(const std::filesystem::path& job, const Results& run,
                                const std::string& fingerprint, std::size_t window) {
  const Digest own = digest_of(run);
  const std::vector<std::string> causes = violation_causes(run, fingerprint);
  const auto failed_so = [&](const Run& earlier) {
    if (causes.empty()) return earlier.fingerprints.contains(fingerprint);
    return std::ranges::all_of(
        causes, [&](const std::string& cause) { return is_covered_by(cause, earlier.causes); });
  };
  bool under_other_faults = false;
  std::size_t of_plan = 0;
  for (const Run& earlier : runs_of(job)) {
    if (!earlier.digest.same_test(own)) continue;
    const bool same_plan = earlier.digest.same_job(own);
    of_plan += same_plan ? 1U : 0U;
    if (!failed_so(earlier)) continue;
    if (same_plan) return of_plan <= window ? Novelty::known : Novelty::returned;
    under_other_faults = true;
  }
  return under_other_faults ? Novelty::known : Novelty::fresh;
}

}  // namespace clew
