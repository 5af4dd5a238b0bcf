#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "harness/fault_record.h"
#include "reports/results/wilson.h"

namespace clew {

// How often a bug's file failed on the build that has the bug, each run with a new seed.
struct RecordedRate {
  Rate rate{};
  // Applied in each run that failed. Passes without them would not show a fix.
  std::set<std::string> faults{};
  std::string plan{};  // PublishedBug::plan when it was measured; older files have none.

  void add(bool has_failed, const std::vector<FaultRecord>& played);
  bool is_known() const { return rate.tries > 0; }
  // At the rate's lower bound, so many runs in a row pass with a chance of at most 1 %.
  std::uint64_t runs_to_verify() const;
};

// "partition", or with the event that started it, "kill on leader".
std::set<std::string> applied_fault_names(const std::vector<FaultRecord>& played);

}  // namespace clew
