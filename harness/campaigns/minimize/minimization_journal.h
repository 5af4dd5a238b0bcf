#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "harness/campaigns/minimize/run_plan.h"
#include "harness/store/store.h"

namespace clew {

// Keeps the smallest plan of a minimization in the store, so that it can be resumed.
class MinimizationJournal {
 public:
  // Throws UsageError if what it has kept is damaged.
  MinimizationJournal(const std::filesystem::path& store, const std::string& batch,
                      const RunInfo& run);

  const std::optional<RunPlan>& smallest() const { return smallest_; }
  // It ignores a plan with more faults than it has. Throws EnvironmentError.
  void save(const RunPlan& plan);

 private:
  std::filesystem::path file_;
  std::optional<RunPlan> smallest_{};
};

}  // namespace clew
