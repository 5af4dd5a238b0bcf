#pragma once

#include <optional>
#include <vector>

#include "harness/campaigns/explore/run_plan.h"

namespace clew::explore {

// A plan that has failed, and what became of its faults.
struct Failure {
  RunPlan plan{};
  std::vector<FaultRecord> played{};
  Nanos symptom = never;
};

// Proposes smaller plans that may fail in the same way. Several may be tried at once.
class Shrinker {
 public:
  Shrinker(Failure first, Nanos election);

  std::optional<RunPlan> next();  // Nothing once each candidate has had all its seeds.
  void see(Failure failure);      // Of a plan that it proposed.
  const RunPlan& best() const { return best_.plan; }

 private:
  using Ids = std::vector<std::string>;

  void list_candidates();

  const Nanos election_;
  Failure best_;
  std::vector<Ids> candidates_{};  // Each names the faults that stay.
  std::size_t proposed_ = 0;
};

// The plan with only these faults, ending soon after them. One that waited for another, or aimed at
// its nodes, keeps the time and the role that it had in the run.
RunPlan keeping(const Failure& failure, const std::vector<std::string>& ids, Nanos election);

}  // namespace clew::explore
