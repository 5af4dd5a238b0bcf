#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/cli/options/test_arguments.h"
#include "harness/cli/voice.h"
#include "harness/value.h"

namespace clew {

// What a simulated run depended on, and is different now. Each entry is a phrase for people.
struct ChangedInputs {
  // What is tested: programs, scripts, their own libraries, client programs and the TOML file.
  std::vector<std::string> servers{};
  bool clew = false;
  // The processor, the kernel, the C library, the distribution's files and variables.
  std::vector<std::string> platform{};

  bool empty() const { return servers.empty() && !clew && platform.empty(); }
};

// Compares the run in `folder` with what `test` would run, after repeat_simulated_run(). It fetches
// the servers, but starts no cluster. Empty for a run without simulation.json.
ChangedInputs changed_inputs(const TestArguments& test, const std::filesystem::path& folder,
                             const Voice& voice);

void print_changed_inputs(const ChangedInputs& changed, const Voice& voice);  // To stderr.
Value changed_inputs_value(const ChangedInputs& changed);

// A program that the TOML file names is a server, wherever it is installed.
bool is_platform_file(const std::filesystem::path& file, const std::string& description);

}  // namespace clew
