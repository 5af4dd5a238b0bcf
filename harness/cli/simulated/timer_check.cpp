#include "harness/cli/simulated/timer_check.h"

#include "harness/rng.h"
#include "harness/secrets/redact.h"
#include "harness/sim/kernel/world.h"
#include "harness/util/exit_codes.h"
#include "reports/results/causes.h"

namespace clew {
namespace {

// A race that ignores the timers passes all this in less than one case of a hundred.
constexpr std::size_t runs_in_turn = 5, most_runs = 10;

}  // namespace

TimerCheck::TimerCheck(const TestArguments& test, System& system, const RunSpec& spec,
                       std::filesystem::path folder)
    : folder_(std::move(folder)) {
  const auto is_coarse = [](std::uint64_t seed) { return sim::World::draw(seed).slows_polling; };
  if (test.has_true_timers || !is_coarse(spec.seed)) return;
  TestArguments punctual = test;
  punctual.has_true_timers = true;
  runs_.emplace_back(punctual, system, spec, folder_);
  for (Rng seeds = Rng::stream(spec.seed, "timer check"); runs_.size() < most_runs;)
    if (const std::uint64_t seed = seeds.next(); is_coarse(seed)) {
      if (runs_.size() < runs_in_turn)
        runs_.emplace_back(test, system, spec, folder_, std::nullopt, seed);
      runs_.emplace_back(punctual, system, spec, folder_, std::nullopt, seed);
    }
}

Results TimerCheck::try_next(const Judge& judge, const std::stop_token& stop) {
  Results results;
  try {
    Observer nobody;
    results = judge(folder_, runs_.at(next_++).run(nobody, stop).ending.recorded);
  } catch (const std::runtime_error& e) { results.cause = {"run-error", redacted(e.what())}; }
  std::error_code ignored;
  std::filesystem::remove_all(folder_, ignored);
  return results;
}

TimerCheck::Answer TimerCheck::run(const Results& failure, const Judge& judge,
                                   const std::stop_token& stop) {
  if (has_only_stalls(failure))
    return {"The outage outlasted true timers, quick links and disks, and longer client timeouts."};
  if (runs_.empty()) return {};
  const bool may_blame = may_depend_on_timing(failure);
  for (;;) {
    const Results punctual = try_next(judge, stop);
    if (stop.stop_requested()) return {};
    if (fail_alike(failure, punctual)) return {"It also fails with --true-timers."};
    if (punctual.exit_code == exit_violation)
      return {"With --true-timers it fails in another way."};
    if (punctual.exit_code == exit_unknown)
      return {"A run with --true-timers had no verdict: " + punctual.cause + "."};
    if (!may_blame)
      return {"A run with --true-timers passed, so it depends on timing; no timing excuses it."};
    if (next_ == runs_.size())
      return {
          "It failed in three runs with coarse timers, and in none of eight with --true-timers.",
          true};
    if (next_ < runs_in_turn && !fail_alike(failure, try_next(judge, stop)))
      return {
          "It depends on timing: a run with --true-timers passed, and another with coarse timers "
          "did not show it either."};
  }
}

}  // namespace clew
