#pragma once

#include <stdexcept>

namespace clew {

// From the first System::await_ready: the system failed a trial request, and is surely to blame.
// The run skips its load, and reports the message as a violation.
struct FailedTrial : std::runtime_error {
  using runtime_error::runtime_error;
};

// In the run's folder: that message.
inline constexpr const char* failed_trial_file = "failed-trial.txt";

}  // namespace clew
