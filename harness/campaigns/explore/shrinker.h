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
  struct Candidate {
    RunPlan plan{};
    double worth = 0;  // Of its first try: what it would save, how likely, for what it costs.
    int most_tries = 0, tries = 0;
  };

  void list_candidates();
  void add(RunPlan plan, double chance);
  bool add_lead_in(RunPlan& plan, int attempt) const;

  const Nanos election_;
  Failure best_;
  std::vector<Candidate> candidates_{};
};

// The plan with only these faults. One that waited for another, or aimed at
// its nodes, keeps the time and the role that it had in the run.
RunPlan keeping(const Failure& failure, const std::vector<std::string>& ids, Nanos election);

}  // namespace clew::explore
