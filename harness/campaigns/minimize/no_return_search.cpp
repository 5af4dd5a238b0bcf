#include "harness/campaigns/minimize/no_return_search.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <numbers>

#include "harness/campaigns/launcher/scratch.h"
#include "harness/campaigns/minimize/trial.h"
#include "harness/reseed.h"
#include "harness/store/simulation_file.h"

namespace clew {
namespace {

using Millis = std::chrono::milliseconds;
// A failure of the same kind that is further from the first has a cause of its own.
constexpr Nanos longest_shift = std::chrono::seconds(10);

// Any few of these in a row are spread evenly over [0, 1).
double spread_share(std::uint64_t number) {
  return std::fmod(static_cast<double>(number) / std::numbers::phi, 1);
}

class Continuer {
 public:
  Continuer(const RecordedFailure& run, const std::filesystem::path& folder, Deadline deadline)
      : run_(run), command_(run.test), deadline_(deadline) {
    command_.set("seed", std::to_string(run.info.seed));
    if (!run.test.schedule.empty()) command_.set("schedule", absolute(folder / "schedule.toml"));
  }

  RunRecord launch(const std::optional<Reseed>& reseed, const std::stop_token& stop) const {
    ChildCommand child = simulation_limits(deadline_);
    if (reseed)
      child.words = {"--reseed",
                     std::to_string(reseed->zero.count()),
                     std::to_string(reseed->at.count()),
                     std::to_string(reseed->seed),
                     std::to_string(reseed->end.count()),
                     reseed->ends_faults ? "1" : "0"};
    child.words = command_.arguments(child.words);
    return launch_trial(child, CampaignScratch().path(), stop);
  }

  // Nothing if it was stopped.
  std::optional<bool> still_fails(const RunRecord& again) const {
    const Trial trial = judge_trial({}, again, run_.results);
    if (trial.outcome == Trial::Outcome::stopped) return std::nullopt;
    return trial.is_hit() &&
           std::chrono::abs(trial.failure.symptom - run_.first.symptom) <= longest_shift;
  }

 private:
  const RecordedFailure& run_;
  RunCommand command_;
  const Deadline deadline_;
};

}  // namespace

// Most runs split what is known of the jump in two. The others show the rest of the curve.
std::optional<Nanos> next_moment(const NoReturn& so_far, std::uint64_t number) {
  constexpr std::uint64_t first_runs = 8, runs_to_give_up = 16, fewest_runs = 40, most_runs = 200;
  constexpr Nanos precision = Millis(5);
  const Rate all = so_far.overall();
  const std::optional<Jump> jump = so_far.jump();
  if (number >= most_runs || (all.tries >= runs_to_give_up && all.hits == all.tries) ||
      (all.tries >= fewest_runs && jump && jump->latest - jump->earliest <= precision))
    return std::nullopt;
  if (number < first_runs || number % 4 == 0)
    return std::chrono::floor<Millis>(so_far.symptom * spread_share(number));
  const Nanos middle = so_far.quantile(0.25 + spread_share(number) / 2);
  return std::min<Nanos>(std::chrono::round<Millis>(middle), so_far.symptom);
}

std::optional<NoReturn> find_no_return(RunLoop& loop, const RecordedFailure& run,
                                       const std::filesystem::path& folder, unsigned jobs) {
  const std::optional<SimulationRecord> record = read_simulation_file(folder);
  const Nanos symptom = std::min(run.first.symptom, run.results.duration);
  if (!record || symptom <= Nanos{0}) return std::nullopt;
  const Continuer continuer(run, folder, loop.end_of_budget());
  const std::stop_token stop = loop.stop();
  if (continuer.still_fails(continuer.launch(std::nullopt, stop)) != true) return std::nullopt;
  NoReturn found{symptom};
  std::uint64_t seeds = 0;
  const auto continue_runs = [&](const std::function<std::optional<Nanos>(std::uint64_t)>& next) {
    std::uint64_t begun = 0;
    bool has_stopped = false;
    loop.run({.jobs = jobs, .end = loop.end_of_budget()}, [&]() -> std::optional<RunLoop::Turn> {
      const std::optional<Nanos> moment = has_stopped ? std::nullopt : next(begun);
      if (!moment) return std::nullopt;
      ++begun;
      const Reseed reseed{record->zero, *moment,
                          derived_seed(run.info.seed, "continuation " + std::to_string(seeds++)),
                          record->end + longest_shift, found.ends_faults};
      return RunLoop::Turn{[&, reseed] { return continuer.launch(reseed, stop); },
                           [&, moment](const RunRecord& again) {
                             const std::optional<bool> has_failed = continuer.still_fails(again);
                             if (has_failed) found.add(*moment, *has_failed);
                             has_stopped |= !has_failed;
                           }};
    });
  };
  // If most seeds fail from the start, the faults leave little to chance. The question is then from
  // when on the failure needs no more of them.
  constexpr std::uint64_t runs_from_start = 8, most_that_fail = 5;
  continue_runs([&](std::uint64_t /*number*/) {
    const Rate so_far = found.overall();
    const bool is_open = so_far.hits <= most_that_fail &&
                         so_far.tries - so_far.hits < runs_from_start - most_that_fail;
    return is_open ? std::optional(Nanos{0}) : std::nullopt;
  });
  if (found.overall().hits > most_that_fail) found = {.symptom = symptom, .ends_faults = true};
  found.add(symptom, true);
  continue_runs([&](std::uint64_t number) { return next_moment(found, number); });
  return found.moments.size() > 1 ? std::optional(found) : std::nullopt;
}

}  // namespace clew
