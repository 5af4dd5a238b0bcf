#pragma once

#include <cstddef>
#include <optional>
#include <stop_token>
#include <vector>

#include "checkers/engines/thread_pool.h"
#include "harness/cli/options/check_arguments.h"
#include "harness/cli/voice.h"
#include "reports/results/results.h"

namespace clew {

// Checks the small files among several inputs side by side, one on each core. A result counts only
// if it came long before any time limit, so it is what a check of that file alone would give.
class QuickChecks {
 public:
  QuickChecks(const CheckArguments& check, const Voice& voice, std::stop_token stop);

  // Once for each input, in their order. Nothing: it must be checked in the usual way.
  std::optional<Results> take(std::size_t input);

 private:
  std::optional<Results> attempt(const std::string& path) const;

  const CheckArguments& check_;
  const Voice silent_;
  const std::stop_token stop_;
  ThreadPool pool_;
  std::size_t first_ = 0;  // The input of results_[0].
  std::vector<std::optional<Results>> results_;
};

}  // namespace clew
