#pragma once

#include "harness/campaigns/certify/journal.h"
#include "harness/campaigns/launcher/launcher.h"

namespace clew {

// Hashes what the servers of that run have loaded into CampaignJournal::loaded. Throws
// EnvironmentError if a file is no longer what an earlier run had.
void add_loaded_code(CampaignJournal& journal, const RunRecord& run);

}  // namespace clew
