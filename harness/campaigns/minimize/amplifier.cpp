#include "harness/campaigns/minimize/amplifier.h"

#include <algorithm>

#include "nemesis/schedule/schedule_file.h"
#include "nemesis/schedule/varied_triggers.h"

namespace clew {
namespace {

// A cluster's start then costs little beside its rounds.
constexpr std::size_t rounds_in_a_run = 8;
constexpr std::size_t most_arms = 16;
constexpr std::uint64_t most_amplifying_runs = 120;

bool fails_mostly(const Rate& rate) { return rate.hits >= 3 && 4 * rate.hits >= 3 * rate.tries; }

}  // namespace

// A step may have been accepted by luck, and have dropped a fault that made the failure likely.
Amplifier::Amplifier(const std::vector<PlanShrinker::Step>& steps, Nanos election)
    : first_(steps.front().failure.plan) {
  for (std::size_t back = 1; back < 2 * steps.size(); back *= 2) {
    const FailedPlan& failure = steps[steps.size() - std::min(back, steps.size())].failure;
    const PlanVariant unchanged{failure.plan, episodes_of(failure)};
    add(unchanged);
    if (back > 1) continue;
    for (const PlanVariant& variant : tightened_variants(failure, election)) add(variant);
    for (const PlanVariant& variant : denser_variants(unchanged, first_)) add(variant);
    if (unchanged.episodes.size() > 1)
      add({failure.plan, keeping(unchanged.episodes, failure, [&](const auto&, std::size_t at) {
             return at + 1 == unchanged.episodes.size();
           })});
  }
}

void Amplifier::add(const PlanVariant& variant) {
  RunPlan plan = variant.base;
  const auto rounds =
      static_cast<std::size_t>(std::ranges::count_if(variant.episodes, std::not_fn(is_lead_in)));
  if (rounds > 0) {
    const auto times = static_cast<int>((rounds_in_a_run + rounds - 1) / rounds);
    plan = with_episodes(plan, repeated_episodes(variant.episodes, times, plan.is_in_rounds()));
  } else {
    plan.time_limit *= 2;
  }
  // Its rate must also hold for a build in which the bug has moved a little.
  if (has_variable_triggers(plan.schedule)) plan.options["vary-triggers"] = "true";
  const std::string schedule = schedule_to_toml(plan.schedule);
  const bool is_known = std::ranges::any_of(arms_, [&](const Arm& it) {
    return it.plan.options == plan.options && schedule_to_toml(it.plan.schedule) == schedule;
  });
  if (!is_known && arms_.size() < most_arms) arms_.push_back({variant, std::move(plan)});
}

// Failures in the time of an average run, as if it had had one more run with `bonus` failures.
double Amplifier::yield(const Arm& arm, double bonus) const {
  if (arm.is_impossible) return -1;
  const double runs = static_cast<double>(arm.took.count()) * static_cast<double>(runs_) /
                      static_cast<double>(std::max(took_, Nanos{1}).count());
  return (static_cast<double>(arm.rate.hits) + bonus) / (runs + arm.under_way + 1);
}

std::optional<Proposal> Amplifier::next() {
  const auto arm =
      std::ranges::max_element(arms_, {}, [&](const Arm& it) { return yield(it, 0.5); });
  if (arm->is_impossible || runs_ >= most_amplifying_runs ||
      std::ranges::any_of(arms_, fails_mostly, &Arm::rate))
    return std::nullopt;
  ++arm->under_way;
  return Proposal{arm->plan, static_cast<std::size_t>(arm - arms_.begin())};
}

void Amplifier::see(std::size_t number, const Trial& trial) {
  Arm& arm = arms_.at(number);
  --arm.under_way;
  if (trial.outcome == Trial::Outcome::stopped) return;
  arm.is_impossible = trial.outcome == Trial::Outcome::impossible && arm.rate.tries == 0;
  ++arm.rate.tries;
  arm.took += trial.took;
  ++runs_;
  took_ += trial.took;
  if (trial.is_hit() && ++arm.rate.hits == 2)
    for (const PlanVariant& variant : denser_variants(arm.variant, first_)) add(variant);
}

const RunPlan& Amplifier::likeliest() const {
  return std::ranges::max_element(arms_, {}, [&](const Arm& it) { return yield(it, 0); })->plan;
}

}  // namespace clew
