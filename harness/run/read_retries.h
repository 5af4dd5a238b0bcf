#pragma once

#include "harness/generator.h"

namespace clew {

struct ReadRetries {
  Nanos first_timeout{};  // Doubled with each failure on a key, up to `last_timeout`.
  Nanos last_timeout = std::chrono::seconds(16);
  Nanos silence = std::chrono::seconds(20);  // This long without a response: give up.
};

// The final reads of a workload, with retries: an operation on a key that has not been read yet is
// handed out again, to whichever worker is free, until one succeeds. Each retry is a new operation
// of the history.
Gen with_retries(const ReadRetries& settings, Gen reads);

}  // namespace clew
