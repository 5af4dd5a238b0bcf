#pragma once

#include <stop_token>

#include "checkers/checker.h"
#include "reports/results/results.h"

namespace clew {

// A promise of session order is checked by the search for weaker models.
bool needs_weaker_models(const Results& results);

// A violation is checked again, against the weaker consistency model that the system may promise.
Verdict run_checker(const Checker& checker, const History& history, const Results& results,
                    Limits limits, const std::stop_token& stop);

}  // namespace clew
