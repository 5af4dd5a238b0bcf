#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/checker.h"
#include "harness/options.h"

namespace clew {

// The options of `clew check`; an empty one was not given.
struct CheckArguments {
  std::vector<std::string> inputs{}, gates{};
  std::string store = "store";
  std::string workload{}, model{}, fail_means{}, expect{}, certificate{}, svg{};
  std::string isolation{}, model_command{}, fields{};
  bool independent = false, negative_balances = false;
  std::optional<std::string> initial{}, key{};
  Limits check{};
  Options workload_options{};

  // --expect names a weaker consistency model itself.
  bool expects_less() const {
    return !expect.empty() && expect != "linearizable" && expect != "promised";
  }
};

}  // namespace clew
