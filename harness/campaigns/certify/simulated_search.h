#pragma once

#include <filesystem>
#include <stop_token>
#include <string>
#include <vector>

#include "harness/cli/options/run_command.h"
#include "reports/exploration/exploration.h"

namespace clew {

struct SimulatedSearch {
  std::string summary{};  // What it did, or why the system cannot be simulated.
  std::vector<ExploredFinding> findings{};
};

// Runs `command`, one of clew explore, with its files in `store`.
SimulatedSearch search_in_simulator(RunCommand command, Nanos budget, std::uint64_t seed,
                                    const std::filesystem::path& store,
                                    const std::stop_token& stop);

}  // namespace clew
