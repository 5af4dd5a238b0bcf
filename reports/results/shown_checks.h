#pragma once

#include <string>
#include <vector>

#include "reports/results/results.h"

namespace clew {

// The verdicts of a check and of its parts, as one row of a report. See Oracle::part_of().
struct ShownCheck {
  std::string name{};
  const Verdict* worst = nullptr;  // Of equals, the first.
  Nanos check_time{};
};

std::vector<ShownCheck> shown_checks(const Results& results);

}  // namespace clew
