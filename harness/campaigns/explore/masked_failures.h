#pragma once

#include <vector>

#include "harness/campaigns/explore/trial.h"
#include "reports/exploration/exploration.h"

namespace clew::explore {

// The failures that runs have shown only after another one. They wait for the end of the search,
// since a run that shows one first is the better example, and can be minimized.
class MaskedFailures {
 public:
  struct Example {
    ExploredFinding finding;
    RunPlan plan;
    RunRecord trial;
  };

  // Of a failed run. Returns whether it showed a new one.
  bool see(const RunPlan& plan, const RunRecord& trial, Exploration& exploration);
  std::size_t size() const { return examples_.size(); }

  // Those that are still none of `findings`.
  std::vector<Example> take(std::vector<ExploredFinding>& findings);

 private:
  std::vector<Example> examples_{};
};

}  // namespace clew::explore
