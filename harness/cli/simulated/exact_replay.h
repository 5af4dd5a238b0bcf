#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "harness/cli/options/test_arguments.h"
#include "harness/cli/test_runs.h"
#include "harness/store/simulation_file.h"

// clew replay, of a simulated run.
namespace clew {

// Makes `test`, which has the options of the run in `folder`, repeat it exactly. Further runs get
// other seeds, since the same one would only give the same run again.
void repeat_simulated_run(TestArguments& test, const RunInfo& run,
                          const std::filesystem::path& folder);

inline constexpr const char* identical_trace = "identical";

// That, or where `replay` first differs. Empty if the run in `folder` was not simulated.
std::string compare_replay(const std::filesystem::path& folder, const RunRecord& replay);

// Repeats the run up to `time` of its history, and leaves the servers' data and core files in a
// folder inside its own. Prints where, and returns the exit code.
int replay_until(const TestArguments& test, const std::filesystem::path& folder, Nanos time,
                 const Voice& voice);

}  // namespace clew
