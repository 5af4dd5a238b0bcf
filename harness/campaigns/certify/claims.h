#pragma once

#include <set>
#include <span>
#include <string>
#include <vector>

#include "harness/campaigns/certify/run_summary.h"

namespace clew {

// The claims as the runs of these shards leave them. There is at least one shard. Shards that are
// missing or unfinished are not considered; make_dossier() does that.
std::vector<DossierClaim> assess_claims(std::span<const CampaignShard> shards);

// The runs with a violation, grouped: a run joins the first group with which it shares an anomaly.
// Each published bug has a group of its own.
std::vector<DossierFailure> group_failures(std::span<const CampaignShard> shards);

// Of all shards that were found, in order, which must be of one campaign. Lacks only `checksums`.
Dossier make_dossier(std::span<const CampaignShard> shards);

// A claim that no run can test in full is not applicable only if the system lacks the feature.
// Otherwise it is not tested, or waived by its name. No more runs are planned for what it lacks.
void mark_untestable_claims(std::vector<DossierClaim>& claims,
                            std::span<const CampaignShard> shards);

}  // namespace clew
