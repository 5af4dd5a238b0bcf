#pragma once

#include <filesystem>
#include <optional>
#include <stdexcept>
#include <string>

namespace clew {

// From the first System::await_ready: the system failed a trial request, and is surely to blame.
// The run skips its load, and reports the message as a violation.
struct FailedTrial : std::runtime_error {
  using runtime_error::runtime_error;
};

// failed-trial.txt holds that message.
void write_failed_trial(const std::filesystem::path& run_folder, const std::string& message);
std::optional<std::string> read_failed_trial(const std::filesystem::path& run_folder);

}  // namespace clew
