#include "nemesis/rounds/random_schedule.h"

#include <algorithm>
#include <cstdlib>

#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "harness/util/nearest.h"
#include "nemesis/rounds/round_variations.h"
#include "nemesis/rounds/tuning.h"
#include "nemesis/schedule/named_rounds.h"

namespace clew::rounds {
namespace {

// The sources that a run chooses from.
struct RoundMix {
  std::vector<Source> sources{};
  std::vector<Chooser::Offer> offers{};
};

RoundMix mix_of(const tuning::RoundWeights& weights, const ScheduleSetting& setting) {
  const AvailableFaults& available = setting.available;
  std::vector<Source> sources = generated_rounds();
  sources.push_back(scenario_source(setting.turns.scenarios));
  RoundMix mix;
  for (Source& source : sources) {
    const auto listed = std::ranges::find(weights.of, source.name, &tuning::Weight::name);
    double weight = listed == weights.of.end() ? 0 : listed->weight;
    // Without scenarios, only chains bring most kinds of fault to their full length.
    if (source.name == "chain" && available.scenarios.empty()) weight *= tuning::chains_alone;
    if (!available.named_rounds.empty())
      weight = source.name == "scenario" || contains(available.named_rounds, source.name) ? 1 : 0;
    if (weight == 0 || !source.lacks(available).empty()) continue;
    mix.offers.push_back({{{std::string(weights.name) + " " + source.name, weight}}});
    mix.sources.push_back(std::move(source));
  }
  return mix;
}

class ScheduleDraw {
 public:
  explicit ScheduleDraw(const ScheduleSetting& setting) : setting_(setting) {
    mix_ = mix_of(setting.has_costly_starts          ? tuning::costly_rounds
                  : setting.style == RunStyle::dense ? tuning::dense_rounds
                  : setting.style == RunStyle::mixed ? tuning::mixed_rounds
                                                     : tuning::upkeep_rounds,
                  setting);
    if (mix_.sources.empty()) mix_ = mix_of(tuning::mixed_rounds, setting);
  }

  void keep(std::vector<FaultRecord> round, bool extends) {
    Draft draft = begin(step_of(round.front()).scenario);
    const std::string id = round_of(round.front());
    draft.ids = static_cast<int>(round.size());
    draft.changes_members = std::ranges::any_of(
        round, [](const auto& step) { return effects_of(step).changes_membership; });
    start_ = std::ranges::min_element(round, {}, &FaultRecord::planned)->planned;
    move_round(round, -start_);
    draft.steps = std::move(round);
    draft.number = std::atoi(id.c_str() + std::min(id.size(), draft.name.size() + 1));
    rounds_ = std::max(rounds_, draft.number);
    add(draft, extends && !faults_.empty() && draft.round() == id && draft.name != first_start_round
                   ? chain_source().draw(draft)
                   : Nanos{0});
  }

  void begin_cluster() {
    const bool sweeps = setting_.style == RunStyle::sweep;
    if (setting_.may_hit_first_start &&
        rng_.chance((sweeps && !setting_.has_costly_starts ? 2 : 1) * tuning::start_faults)) {
      Draft draft = begin("");
      setting_.sweep->draw_first_start(draft);
      if (!draft.steps.empty() && is_avoided(draft))
        setting_.sweep->pass_over(draft.steps);
      else
        add(draft, {});
    }
    if ((sweeps || setting_.style == RunStyle::upkeep) && available_.may_force_snapshots() &&
        available_.has_large_values && rng_.chance(tuning::large_data) && !setting_.is_plain) {
      Draft draft = begin("large-data");
      draft.add({.id = draft.next_id("flood"),
                 .fault = "flood",
                 .target = "one",
                 .parameters = {{"megabytes", tuning::megabytes}},
                 .lasts = pause_},
                never);
      add(draft, draft.election);
    }
  }

  std::vector<FaultRecord> finish() {
    if (setting_.style == RunStyle::contended) {
      add_contention();
    } else {
      const std::size_t before = schedule_.size();
      do {
        if (setting_.style == RunStyle::sweep && add_cell()) continue;
        add_round();
      } while (start_ < setting_.length || schedule_.size() == before);
    }
    if (!available_.has_leader) aim_at_no_leader(schedule_, {});
    fit_events(schedule_, available_);
    return std::move(schedule_);
  }

 private:
  Draft begin(const std::string& name) {
    return {available_, faults_, setting_.election, rng_, name, ++rounds_};
  }

  void add(Draft& draft, Nanos length) {
    move_round(draft.steps, start_);
    schedule_.insert(schedule_.end(), draft.steps.begin(), draft.steps.end());
    start_ += length + pause_;
  }

  std::pair<Draft, Nanos> draw(const Source& source) {
    Draft draft = begin(source.name);
    Nanos length = source.draw(draft);
    if (source.name == "scenario") return {std::move(draft), length};
    if (looks_) look_before_cures(draft);
    if (has_lasting_faults_ && available_.nodes.size() > 2) add_lasting_fault(draft, length);
    if (setting_.slices != nullptr) setting_.slices->add_rare_stalls(draft, length);
    return {std::move(draft), length};
  }

  bool is_avoided(const Draft& draft) {
    return setting_.chance_to_keep && avoiding_.unit() > setting_.chance_to_keep(draft.steps);
  }

  void add_round() {
    constexpr int most_tries = 20;
    const Source& source = mix_.sources[setting_.turns.kinds.choose(mix_.offers, rng_)];
    for (int tries = 1;; ++tries) {
      auto [draft, length] = draw(source);
      if (setting_.has_costly_starts && tries < most_tries &&
          rng_.unit() * server_starts(draft.steps, available_.nodes.size()) > tuning::usual_starts)
        continue;
      if (!is_avoided(draft)) add(draft, length);
      return;
    }
  }

  // False if the sweep has nothing that these faults can play.
  bool add_cell() {
    Draft draft = begin("");
    const Nanos length = setting_.sweep->draw(draft, setting_.has_costly_starts);
    if (draft.steps.empty()) return false;
    is_avoided(draft) ? setting_.sweep->pass_over(draft.steps) : add(draft, length);
    return true;
  }

  // Only a restart shows what a race has done to the files.
  void add_contention() {
    for (std::uint64_t round = 0; round < tuning::hot_slices; ++round) {
      Draft draft = begin("contention");
      const Nanos length = setting_.slices->draw_contention(draft);
      if (!available_.crashing.empty() && rng_.chance(1.0 / tuning::hot_slices))
        draft.add_crash("one", {.event = trigger_event::healed, .match = draft.steps.front().id},
                        2 * length);
      add(draft, length);
    }
  }

  const ScheduleSetting& setting_;
  const AvailableFaults& available_ = setting_.available;
  Rng rng_ = Rng::stream(setting_.seed, "rounds");
  Rng avoiding_ = Rng::stream(setting_.seed, "avoided rounds");
  const std::vector<const AvailableFaults::Faults*> faults_ = draw_few_faults(available_, rng_);
  const bool looks_ = rng_.chance(tuning::looking_runs) && !setting_.is_plain;
  const bool has_lasting_faults_ =
      !looks_ && rng_.chance(tuning::lasting_faults) && !setting_.is_plain;
  RoundMix mix_{};
  std::vector<FaultRecord> schedule_{};
  const Nanos pause_ = in_elections(tuning::longest_moment, setting_.election);
  Nanos start_ = pause_;
  int rounds_ = 0;
};

}  // namespace

std::vector<const AvailableFaults::Faults*> draw_few_faults(const AvailableFaults& available,
                                                            Rng& rng) {
  std::vector<const AvailableFaults::Faults*> all, few;
  for (const AvailableFaults::Faults& each : available.faults)
    all.insert(all.end(), static_cast<std::size_t>(each.weight), &each);
  for (auto left = rng.between(tuning::fewest_kinds, tuning::most_kinds); left > 0 && !all.empty();
       --left)
    few.push_back(rng.pick(all));
  return few;
}

std::vector<FaultRecord> draw_rounds(const ScheduleSetting& setting) {
  ScheduleDraw draw(setting);
  draw.begin_cluster();
  return draw.finish();
}

std::vector<FaultRecord> redraw_rounds(const std::vector<FaultRecord>& earlier, Nanos moment,
                                       const ScheduleSetting& setting) {
  auto rounds = named_rounds(earlier);
  std::erase_if(rounds, [&](const auto& round) { return start_of_round(round) >= moment; });
  ScheduleDraw draw(setting);
  for (const auto& round : rounds) draw.keep(round, &round == &rounds.back());
  return draw.finish();
}

std::vector<FaultRecord> as_played(const std::vector<FaultRecord>& schedule,
                                   const std::vector<FaultRecord>& played) {
  std::vector<FaultRecord> moved;
  for (std::vector<FaultRecord>& round : named_rounds(schedule)) {
    const auto first = std::ranges::find(played, round.front().id, &FaultRecord::id);
    if (first == played.end()) continue;
    move_round(round, first->planned - round.front().planned);
    moved.insert(moved.end(), round.begin(), round.end());
  }
  return moved;
}

}  // namespace clew::rounds
