#pragma once

#include <cstdint>
#include <filesystem>
#include <stop_token>

#include "harness/campaigns/launcher/launcher.h"
#include "harness/campaigns/minimize/run_plan.h"

namespace clew {

// What a run of a plan says about the failure that is wanted.
struct Trial {
  enum class Outcome : std::uint8_t {
    same,        // It failed in the same way,
    milder,      // or did so without the graver diagnosis of the first run.
    other,       // It failed in another way.
    passed,      // Or had no verdict.
    impossible,  // The run was refused, or the cluster did not start.
    stopped,     // The budget is used up, or the user interrupted.
  };

  Outcome outcome = Outcome::stopped;
  FailedPlan failure{};  // If it is a hit.
  Nanos took{};

  bool is_hit() const { return outcome == Outcome::same || outcome == Outcome::milder; }
};

FailedPlan failure_of(const RunPlan& plan, const Results& results);
Trial judge_trial(const RunPlan& plan, const RunRecord& run, const Results& wanted);

// Runs `plan` with its files in `scratch`. `limits` lacks the store, and the words of the plan.
RunRecord launch_plan(const TestArguments& test, const RunPlan& plan,
                      const std::filesystem::path& scratch, ChildCommand limits,
                      const std::stop_token& stop);

}  // namespace clew
