#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/campaigns/certify/run_summary.h"

namespace clew {

// That of the default runs together. They leave out only what the machine or the system rules out.
Exam campaign_exam(std::span<const CampaignShard> shards);

// Gives the claim the counts of its experiments. Returns a sentence for each that was met in too
// few runs.
std::vector<std::string> add_experiments(DossierClaim& claim, const Exam& exam,
                                         std::span<const CampaignShard> shards);

}  // namespace clew
