#include "harness/store/failed_trial.h"

#include "harness/io/atomic_file.h"

namespace clew {
namespace {

constexpr const char* failed_trial_file = "failed-trial.txt";

}  // namespace

void write_failed_trial(const std::filesystem::path& run_folder, const std::string& message) {
  write_file_atomically(run_folder / failed_trial_file, message);
}

std::optional<std::string> read_failed_trial(const std::filesystem::path& run_folder) {
  const auto file = run_folder / failed_trial_file;
  if (std::error_code error; !std::filesystem::exists(file, error)) return std::nullopt;
  return read_file(file);
}

}  // namespace clew
