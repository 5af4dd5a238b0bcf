#pragma once

#include <cstdint>
#include <stop_token>

#include "checkers/fail_means.h"
#include "checkers/formats/import.h"
#include "checkers/transactions/txn_history.h"
#include "harness/cli/options/check_arguments.h"
#include "harness/history.h"
#include "reports/results/results.h"

namespace clew {

inline constexpr std::string_view untimed_warning =
    "the history has no times, only an order; a millisecond stands for each event";

// Violations in a history file that may be due to the file or the options, not to the system.

// Throws UsageError where the history is invalid only by a value that may have lost its last
// digits.
void refuse_violation_by_last_line(const Results& results, std::int64_t invocation,
                                   std::uint32_t line);

// The index of the invocation that the history's last event completes.
std::int64_t last_completed(const History& history);

// Of registers that returned a value which nobody wrote.
void add_initial_hint(Results& results, const txn::TxnHistory& history);

// Adds what else may explain a violation: a value's type, or an option that was not given.
void add_hints(Results& results, const History& history, const CheckArguments& check,
               FailMeans fail_means, Tuples tuples, const std::stop_token& stop);

}  // namespace clew
