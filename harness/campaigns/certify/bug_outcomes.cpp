#include "harness/campaigns/certify/bug_outcomes.h"

#include <algorithm>

#include "reports/wording.h"

namespace clew {

DossierBug bug_outcome(const CampaignBug& bug, std::span<const CampaignShard> shards) {
  DossierBug it{.name = bug.name, .title = bug.title, .link = bug.link, .claims = bug.claims};
  std::uint64_t decided = 0, shown = 0, waived = 0;
  std::string obstacle = bug.obstacle;
  bool has_waiver = false;
  for (const CampaignShard& shard : shards) {
    has_waiver =
        has_waiver || std::ranges::count(shard.journal.waivers, bug.name, &Waiver::what) > 0;
    for (const RunSummary& run : shard.runs) {
      if (run.row.recipe != bug.recipe()) continue;
      it.runs.push_back(run.row.id);
      if (run.row.status == RunStatus::no_verdict) {
        obstacle = run.row.detail;
        continue;
      }
      ++decided;
      if (run.known.empty()) continue;
      ++shown;
      const auto counts = [&](const std::string& claim) { return run.violated.contains(claim); };
      if (std::ranges::none_of(run.known, counts)) ++waived;
    }
  }
  it.reproduced = shown > 0;
  it.waived = it.reproduced ? waived == shown : has_waiver;
  if (it.reproduced) {
    it.outcome = "reproduced in " + grouped(shown) + " of " + counted(decided, "run");
  } else if (decided > 0) {
    it.outcome = "did not show in " + counted(decided, "run");
  } else {
    it.outcome = obstacle.empty() ? "did not run" : "could not run: " + obstacle;
  }
  if (!bug.certain && !it.reproduced) it.outcome += "; the version is not known";
  if (it.waived) it.outcome += "; waived";
  return it;
}

}  // namespace clew
