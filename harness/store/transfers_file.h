#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/clock.h"

namespace clew {

// A line of transfers.jsonl: a leadership transfer in the recovered, idle cluster.
struct TransferAttempt {
  Nanos begin{}, end{};
  std::string leader{}, target{};
  std::string error{};  // Empty if the target took over.
};

// Throws EnvironmentError.
void write_transfers(const std::filesystem::path& run_folder,
                     const std::vector<TransferAttempt>& attempts);
// Empty if there were none. Throws UsageError for a damaged file.
std::vector<TransferAttempt> read_transfers(const std::filesystem::path& run_folder);

}  // namespace clew
