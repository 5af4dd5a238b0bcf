#include "nemesis/rounds/random_schedule.h"

#include <algorithm>
#include <utility>

#include "nemesis/rounds/fit_steps.h"
#include "nemesis/rounds/tuning.h"
#include "nemesis/schedule/named_rounds.h"

namespace clew::rounds {
namespace {

class ScheduleDraw {
 public:
  explicit ScheduleDraw(const ScheduleSetting& setting) : setting_(setting) {}

  void begin_cluster() {
    if (setting_.first_start != nullptr) add_round_of(*setting_.first_start);
    if (!setting_.traits.has_large_data) return;
    Draft draft = begin("large-data");
    draft.add({.id = draft.next_id("flood"),
               .fault = "flood",
               .target = "one",
               .parameters = {{"megabytes", tuning::megabytes}},
               .lasts = pause_},
              never);
    add(draft, {});
  }

  DrawnSchedule finish() {
    std::vector<std::pair<Source*, Nanos>> turns;  // With the time that each has had.
    for (Source* source : setting_.sources) {
      source->begin_run(available_, rng_);
      turns.emplace_back(source, Nanos{0});
    }
    while (!turns.empty()) {
      const auto next =
          std::ranges::min_element(turns, {}, [](const auto& it) { return it.second; });
      if (start_ >= setting_.length && next->second > Nanos{0}) break;
      const Nanos before = start_;
      if (add_round_of(*next->first))
        next->second += start_ - before;
      else
        turns.erase(next);
    }
    return std::move(schedule_);
  }

 private:
  Draft begin(const std::string& name) {
    return {.available = available_,
            .election = setting_.election,
            .rng = rng_,
            .name = name,
            .number = ++rounds_,
            .start = start_,
            .traits = setting_.traits};
  }

  void add(Draft& draft, Nanos length) {
    fit_steps(draft.steps, available_);
    move_round(draft.steps, start_);
    schedule_.steps.insert(schedule_.steps.end(), draft.steps.begin(), draft.steps.end());
    start_ += length + pause_;
  }

  // False if it has none.
  bool add_round_of(Source& source) {
    Draft draft = begin("");
    const Nanos length = source.draw(draft);
    if (draft.steps.empty()) return false;
    if (setting_.chance_to_keep && avoiding_.unit() > setting_.chance_to_keep(draft.steps)) {
      source.pass_over(draft.steps);
    } else {
      schedule_.sources[draft.round()] = &source;
      add(draft, length);
    }
    return true;
  }

  const ScheduleSetting& setting_;
  const AvailableFaults& available_ = setting_.available;
  Rng rng_ = Rng::stream(setting_.seed, "rounds");
  Rng avoiding_ = Rng::stream(setting_.seed, "avoided rounds");
  DrawnSchedule schedule_{};
  const Nanos pause_ = in_elections(tuning::longest_moment, setting_.election);
  Nanos start_ = pause_;
  int rounds_ = 0;
};

}  // namespace

DrawnSchedule draw_rounds(const ScheduleSetting& setting) {
  ScheduleDraw draw(setting);
  draw.begin_cluster();
  return draw.finish();
}

}  // namespace clew::rounds
