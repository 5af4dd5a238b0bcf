#pragma once

#include <filesystem>

#include "harness/cli/deliver.h"

namespace clew {

// Whether a campaign has recorded the hashes of this run, so that no file of it may change.
bool is_sealed_run(const std::filesystem::path& run);

// As deliver(), but of a sealed run it only prints the outcome.
int deliver_unless_sealed(const Results& results, const RunDir& dir, const Voice& voice);

}  // namespace clew
