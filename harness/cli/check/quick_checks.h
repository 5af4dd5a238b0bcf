#pragma once

#include <cstddef>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "checkers/engines/thread_pool.h"
#include "harness/cli/options/check_arguments.h"
#include "harness/cli/voice.h"

namespace clew {

// Checks the small files among several inputs side by side, one on each core. A result counts only
// if it came long before any time limit, so it is what a check of that file alone would give.
class QuickChecks {
 public:
  struct Checked {
    std::string output{};
    int exit_code = 0;
  };

  QuickChecks(const CheckArguments& check, const Voice& voice, std::stop_token stop);

  // Once for each input, in their order. Nothing: it must be checked in the usual way.
  std::optional<Checked> take(std::size_t input);

 private:
  std::optional<Checked> attempt(const std::string& path) const;

  const CheckArguments& check_;
  const Voice voice_, silent_;
  const std::stop_token stop_;
  ThreadPool pool_;
  std::size_t first_ = 0;  // The input of results_[0].
  std::vector<std::optional<Checked>> results_;
};

}  // namespace clew
