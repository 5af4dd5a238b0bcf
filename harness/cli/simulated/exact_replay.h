#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "harness/cli/options/test_arguments.h"
#include "harness/cli/test_runs.h"
#include "harness/store/simulation_file.h"

// clew replay, of a simulated run.
namespace clew {

// Makes `test`, which has the options of the run in `folder`, repeat it exactly.
void repeat_simulated_run(TestArguments& test, const RunInfo& run,
                          const std::filesystem::path& folder);

// "identical", or where the first of `replays` that differs does so. Empty if there is nothing to
// compare.
std::string compare_replays(const std::filesystem::path& folder,
                            const std::vector<FinishedRun>& replays);

// Repeats the run up to `time` of its history, and leaves the servers' data and core files in a
// folder inside its own. Prints where, and returns the exit code.
int replay_until(const TestArguments& test, const std::filesystem::path& folder, Nanos time,
                 const Voice& voice);

}  // namespace clew
