#include "harness/campaigns/minimize/minimizer.h"

namespace clew {
namespace {

constexpr std::size_t runs_of_smallest = 8, most_measuring_runs = 400;
// The lower bound is then over half of the rate, so more would save a verification little.
constexpr std::uint64_t enough_failures = 12;
// With time for fewer of the short runs so far, a measured rate is worth more than a choice of
// variants.
constexpr double runs_to_compare = 32;

}  // namespace

// A run that fails ends sooner. So runs count in the order of their start, or a deadline would
// leave out the passes.
void RateMeasurement::see(std::size_t number, const Trial& trial) {
  if (trial.outcome != Trial::Outcome::stopped) early_[number] = trial;
  while (const auto next = early_.extract(result_.rate.tries))
    result_.add(next.mapped().is_hit(), next.mapped().failure.played);
}

Minimizer::Minimizer(const FailedPlan& first, TrialSetting setting, Goals goals)
    : setting_(setting),
      goals_(goals),
      shrinker_(first, setting),
      stage_end_(!goals.regression_test     ? 0.75
                 : setting.is_deterministic ? 0.4
                                            : 0.6) {}

// The budget may have ended before the likeliest plan had a better rate than the smallest.
bool Minimizer::has_gained() const {
  const Rate& rate = of_likeliest_.result().rate;
  return rate.tries > 0 && rate.low() >= rate_of_smallest().low();
}

std::optional<Proposal> Minimizer::propose() {
  switch (stage_) {
    case Stage::shrink: return shrinker_.next();
    case Stage::measure_smallest:
      if (!goals_.rate_of_smallest || of_smallest_.begun() == runs_of_smallest) break;
      return Proposal{smallest().failure.plan, of_smallest_.begin_run()};
    case Stage::amplify: return amplifier_->next();
    case Stage::measure_likeliest:
      if (of_likeliest_.result().rate.hits >= enough_failures ||
          of_likeliest_.begun() == most_measuring_runs)
        break;
      return Proposal{*likeliest_, of_likeliest_.begin_run()};
    case Stage::done: break;
  }
  return std::nullopt;
}

void Minimizer::advance(double used) {
  stage_ = static_cast<Stage>(static_cast<int>(stage_) + 1);
  if (used >= 1 || !has_failure() || (stage_ == Stage::amplify && !goals_.regression_test))
    stage_ = Stage::done;
  const bool can_compare = static_cast<double>(attempts_) * (1 - used) >= runs_to_compare * used;
  stage_end_ = stage_ != Stage::amplify ? 1 : can_compare ? (used + 1) / 2 : 0;
  if (stage_ == Stage::amplify) amplifier_.emplace(shrinker_.accepted(), setting_.election);
  if (stage_ == Stage::measure_likeliest) likeliest_ = amplifier_->likeliest();
}

std::optional<Minimizer::Attempt> Minimizer::next(double used) {
  for (; stage_ != Stage::done; advance(used)) {
    if (used >= (has_failure() ? stage_end_ : 1)) continue;
    std::optional<Proposal> proposal = propose();
    if (!proposal && stage_ == Stage::shrink && under_way_ > 0) break;
    has_tried_all_ |= !proposal && stage_ == Stage::shrink;
    if (!proposal) continue;
    // In the lab the printed command is measured, with its seed.
    if (stage_ != Stage::shrink && (setting_.is_deterministic || stage_ != Stage::measure_smallest))
      proposal->plan.seed = derived_seed(proposal->plan.seed, "fresh " + std::to_string(attempts_));
    ++attempts_;
    ++under_way_;
    return Attempt{std::move(*proposal), stage_};
  }
  return std::nullopt;
}

void Minimizer::see(const Attempt& attempt, const Trial& trial) {
  --under_way_;
  if (attempt.stage == Stage::measure_smallest) of_smallest_.see(attempt.number, trial);
  if (attempt.stage == Stage::measure_likeliest) of_likeliest_.see(attempt.number, trial);
  if (attempt.stage == Stage::amplify) amplifier_->see(attempt.number, trial);
  // A plan must not change once it is being measured.
  if (attempt.stage == Stage::shrink && of_smallest_.begun() == 0)
    shrinker_.see(attempt.number, trial);
}

}  // namespace clew
