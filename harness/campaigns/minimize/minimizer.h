#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "harness/campaigns/bugs/recorded_rate.h"
#include "harness/campaigns/minimize/amplifier.h"
#include "harness/campaigns/minimize/shrinker.h"

namespace clew {

// The rate of one plan, from runs that had no part in choosing it.
class RateMeasurement {
 public:
  std::size_t begin_run() { return begun_++; }
  std::size_t begun() const { return begun_; }
  void see(std::size_t number, const Trial& trial);
  const RecordedRate& result() const { return result_; }

 private:
  std::size_t begun_ = 0;
  std::map<std::size_t, Trial> early_{};  // They ended before a run that began before them.
  RecordedRate result_{};
};

// Makes a failure small, and then likely. It only proposes plans, several at once if asked, and
// uses no clock.
class Minimizer {
 public:
  enum class Stage : std::uint8_t { shrink, measure_smallest, amplify, measure_likeliest, done };
  struct Goals {
    bool rate_of_smallest = false, regression_test = true;
  };
  struct Attempt : Proposal {
    Stage stage = Stage::done;
  };

  Minimizer(const FailedPlan& first, TrialSetting setting, Goals goals);

  // Goes on from the smallest plan of an earlier minimization, if that still fails.
  void resume(const RunPlan& smallest) { shrinker_.try_first(smallest); }
  // `used`: the share of the budget that is gone. Nothing if it is done, or waits for results.
  std::optional<Attempt> next(double used);
  void see(const Attempt& attempt, const Trial& trial);
  bool is_done() const { return stage_ == Stage::done && under_way_ == 0; }

  // Whether it had further plans to try when the time for shrinking ended.
  bool was_cut_short() const { return !has_tried_all_; }

  // The rest needs this to be true.
  bool has_failure() const { return !shrinker_.accepted().empty(); }
  const PlanShrinker::Step& smallest() const { return shrinker_.accepted().back(); }
  const Rate& rate_of_smallest() const { return of_smallest_.result().rate; }
  const RunPlan& likeliest() const { return has_gained() ? *likeliest_ : smallest().failure.plan; }
  const RecordedRate& rate_of_likeliest() const {
    return (has_gained() ? of_likeliest_ : of_smallest_).result();
  }

 private:
  bool has_gained() const;
  std::optional<Proposal> propose();
  void advance(double used);

  const TrialSetting setting_;
  const Goals goals_;
  PlanShrinker shrinker_;
  std::optional<Amplifier> amplifier_{};
  std::optional<RunPlan> likeliest_{};
  RateMeasurement of_smallest_{}, of_likeliest_{};
  Stage stage_ = Stage::shrink;
  double stage_end_;  // As a share of the budget.
  std::uint64_t attempts_ = 0;
  int under_way_ = 0;
  bool has_tried_all_ = false;
};

}  // namespace clew
