#pragma once

#include <filesystem>

#include "harness/campaigns/minimize/shrinker.h"
#include "harness/cli/options/whereabouts.h"

namespace clew {

// A stored run that has failed, as the start of a minimization.
struct RecordedFailure {
  // Throws UsageError if the run in `folder` did not fail, or cannot be repeated.
  RecordedFailure(const std::filesystem::path& folder, const Whereabouts& servers,
                  const Voice& voice);

  // How long a run of `plan` may take.
  ChildCommand limits(const RunPlan& plan, Deadline deadline) const;

  RunInfo info;
  Results results;
  TestArguments test;
  FailedPlan first{};
  TrialSetting setting{};
};

}  // namespace clew
