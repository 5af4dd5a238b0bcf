#pragma once

#include <span>

#include "harness/campaigns/certify/run_summary.h"

namespace clew {

// What the runs of these shards made of a published bug. Unless it was reproduced, its `outcome`
// can follow "which": "did not show in 3 runs".
DossierBug bug_outcome(const CampaignBug& bug, std::span<const CampaignShard> shards);

}  // namespace clew
