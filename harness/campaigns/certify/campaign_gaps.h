#pragma once

#include <span>
#include <vector>

#include "harness/campaigns/certify/recipes.h"
#include "harness/campaigns/certify/run_summary.h"

namespace clew {

class System;

// What a campaign could cover, recorded before its first run.
void list_faults(CampaignSubject& subject, const System& system);
void list_recipes(CampaignSubject& subject, const std::vector<Recipe>& recipes);

// Gives `dossier` its shares, and lists each gap unless a run is known to have covered it. Needs
// the dossier's situations.
void add_gaps(Dossier& dossier, std::span<const CampaignShard> shards);

}  // namespace clew
