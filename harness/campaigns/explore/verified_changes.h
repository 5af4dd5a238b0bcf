#pragma once

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/fault_effects.h"
#include "harness/fault_record.h"

namespace clew::explore {

// The requests in a TOML file may be wrong, so a run blames the system for a failed membership
// change only if such a change has worked. What one run has shown holds for the later ones.
class VerifiedChanges {
 public:
  void see(const std::vector<FaultRecord>& played) {
    for (const FaultRecord& it : played)
      if (it.verified_healed && it.error.empty() && effects_of(it).changes_membership)
        kinds_.emplace(it.fault, it.kind);
  }

  // In the schedule, so that the command of a run repeats its verdict.
  void mark(std::vector<FaultRecord>& schedule) const {
    for (FaultRecord& step : schedule)
      if (kinds_.contains({step.fault, step.kind}) && !has_flag(step, "verified")) {
        step.parameters.emplace_back("verified", "true");
        std::ranges::sort(step.parameters);
      }
  }

 private:
  std::set<std::pair<std::string, std::string>> kinds_{};
};

}  // namespace clew::explore
