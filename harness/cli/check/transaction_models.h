#pragma once

#include <array>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "harness/cli/options/check_arguments.h"
#include "workloads/workload.h"

namespace clew {

// The models of `clew check --model` that are not about linearizability: name and summary.
inline constexpr std::array<std::pair<std::string_view, std::string_view>, 3> transaction_models{
    {{"list-append", "transactions that append to lists and read them; see --isolation"},
     {"rw-register", "transactions that write and read registers; see --isolation"},
     {"bank", "transfers between accounts: every read must show the same total"}}};

bool is_transaction_model(std::string_view name);

// A workload that has only the checkers of check.model, which is one of these. Throws UsageError
// for an option that does not apply.
std::unique_ptr<Workload> transaction_model(const CheckArguments& check);

// The model for a history file: check.model, or the one of these that the history or the options
// call for. Empty: the default.
std::string model_for(const CheckArguments& check, const History& history);

}  // namespace clew
