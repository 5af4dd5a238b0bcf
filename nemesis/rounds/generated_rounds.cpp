#include "nemesis/rounds/generated_rounds.h"

#include <algorithm>
#include <utility>

#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "harness/util/nearest.h"
#include "nemesis/rounds/round_kind.h"
#include "nemesis/rounds/round_variations.h"
#include "nemesis/rounds/tuning.h"
#include "nemesis/schedule/named_rounds.h"
#include "nemesis/schedule/recovery_check.h"
#include "nemesis/schedule/scenarios.h"

namespace clew::rounds {
namespace {

// The name in tuning::round_shares; empty for a round of another source.
std::string kind_of(const Round& round) {
  static const std::vector<std::string> scenarios = scenario_names();
  std::string name = step_of(round.front()).scenario;
  if (contains(scenarios, name)) return std::string(scenario_class);
  return generated_round(name) == nullptr ? "" : name;
}

PlannerSetting setting_of_search(const Draft& draft) {
  const AvailableFaults& available = draft.available;
  return {.scenarios = available.scenarios,
          .nodes = available.nodes.size(),
          .time_scale = std::max(1.0, draft.election / (1.0 * tuning::usual_election)),
          .election = draft.election,
          .tears_writes = available.keeps_writes,
          .restart_shortens_log = available.restart_shortens_log,
          .is_observable = [unobservable = available.unobservable](const std::string& it) {
            return !contains(unobservable, it);
          }};
}

}  // namespace

GeneratedRounds::GeneratedRounds()
    : learnt_{ScenarioTurns(Chooser(Chooser::in_turn, tuning::noise_in_search))} {}

GeneratedRounds::GeneratedRounds(PlannerSetting test)
    : run_(std::move(test)),
      learnt_{ScenarioTurns(Chooser(tuning::decay_in_test, tuning::noise_in_test))} {}

void GeneratedRounds::count(Turns& turns, const Round& round, Nanos length) const {
  const std::string kind = kind_of(round);
  turns.kinds.count({{kind, 1}}, cost_of(round, length));
  if (kind == scenario_class) turns.scenarios.count(step_of(round.front()).scenario, run_);
}

double GeneratedRounds::cost_of(const Round& round, Nanos length) const {
  return rounds::cost_of(round, 1.0 * length / election_, nodes_, has_costly_starts_);
}

void GeneratedRounds::begin_run(const AvailableFaults& available, Rng& rng) {
  planned_ = learnt_;
  few_ = learnt_.faults.few_of(available.kinds(), rng);
}

bool GeneratedRounds::can_draw(const std::string& kind, const Draft& draft) const {
  const Nanos time_left = draft.end - draft.start;
  if (kind == scenario_class) return !planned_.scenarios.open(run_, time_left).empty();
  const std::vector<std::string>& named = draft.available.named_rounds;
  return (named.empty() ? !run_.is_live() : contains(named, kind)) &&
         generated_round(kind)->lacks(draft.available).empty() &&
         time_left >= tuning::shortest_round * run_.time_scale;
}

// In a test, a scenario costs all the time until the next round, with the recovery from it.
void GeneratedRounds::end_last_round(Nanos end) {
  if (const std::string name = std::exchange(last_name_, {}); contains(run_.scenarios, name))
    learnt_.scenarios.see_length(name, end - last_start_);
}

void GeneratedRounds::see_draft(const Draft& draft) {
  if (run_.is_live()) {
    end_last_round(draft.start);
    planned_ = learnt_;
  } else {
    run_ = setting_of_search(draft);
  }
  last_start_ = draft.start;
  election_ = draft.election;
  nodes_ = draft.available.nodes.size();
  has_costly_starts_ = draft.traits.has_costly_starts;
}

Nanos GeneratedRounds::draw(Draft& draft) {
  see_draft(draft);
  if (draft.traits.is_contended) return draw_contention(draft);
  std::vector<Chooser::Offer> offers;
  for (const auto& [kind, share] : tuning::round_shares)
    if (can_draw(std::string(kind), draft)) offers.push_back({{{std::string(kind), share}}});
  if (offers.empty()) return {};
  const std::string kind = offers[planned_.kinds.best(offers, draft.rng)].goals.begin()->first;
  const bool is_scenario = kind == scenario_class;
  last_name_ = draft.name =
      is_scenario ? planned_.scenarios.choose(run_, draft, ++scenario_turns_) : kind;
  ++drawn_[draft.name];
  if (run_.is_live()) draft.number = drawn_[draft.name];
  draft.few = few_;
  const Nanos length = is_scenario ? planned_.scenarios.draw(run_, draft) : draw_rarest(draft);
  count(planned_, draft.steps, length);
  planned_.faults.plan(draft.steps);
  return length;
}

// Only a restart shows what a race has done to the files.
Nanos GeneratedRounds::draw_contention(Draft& draft) {
  draft.name = "contention";
  const Nanos length = slices_.value().draw_contention(draft);
  if (!draft.available.crashing.empty() && draft.rng.chance(1.0 / tuning::hot_slices))
    draft.add_crash("one", {.event = trigger_event::healed, .match = draft.steps.front().id},
                    2 * length);
  return length;
}

// The best of a few rounds of the draft's kind.
Nanos GeneratedRounds::draw_rarest(Draft& draft) {
  const Draft blank = draft;
  double highest = -1;
  Nanos length{};
  for (int i = 0; i < tuning::compared_rounds; ++i) {
    Draft other = blank;
    const Nanos its_length = generated_round(draft.name)->draw(other);
    const double worth = planned_.faults.worth(other.steps, draft.rng) /
                         (has_costly_starts_ ? cost_of(other.steps, its_length) : 1);
    if (worth <= highest) continue;
    highest = worth;
    length = its_length;
    draft.steps = std::move(other.steps);
    draft.ids = other.ids;
  }
  if (draft.traits.looks) look_before_cures(draft);
  if (draft.traits.has_lasting_faults && nodes_ > 2) add_lasting_fault(draft, length);
  if (draft.traits.has_rare_stalls) slices_.value().add_rare_stalls(draft, length);
  return length;
}

void GeneratedRounds::learn(const std::vector<FaultRecord>& /*drawn*/, const Played& played) {
  for (Round& round : named_rounds(played.steps)) {
    const std::string kind = kind_of(round);
    if (kind.empty()) {
      if (run_.is_live() && !is_recovery_check(round.front()))
        end_last_round(start_of_round(round));
      continue;
    }
    learnt_.faults.learn(round);
    if (kind == scenario_class) learnt_.scenarios.learn(round, run_);
    Round applied = round;
    std::erase_if(applied, [](const FaultRecord& it) { return it.applied == never; });
    learnt_.kinds.count({{kind, 1}}, cost_of(applied, length_as_played(round) + election_ / 2));
  }
}

void GeneratedRounds::exchange(Memory& memory) {
  learnt_.kinds.exchange(memory.turns["generated rounds"]);
  learnt_.scenarios.exchange(memory.turns["scenarios"]);
  learnt_.faults.exchange(memory.turns["generated faults"]);
}

std::vector<std::string> GeneratedRounds::unplayed(
    const std::vector<std::string>& named_rounds) const {
  std::vector<std::string> names = run_.scenarios;
  std::erase_if(names, [&](const auto& it) { return learnt_.scenarios.waits_in_vain(it, run_); });
  names.insert(names.end(), named_rounds.begin(), named_rounds.end());
  std::erase_if(names, [&](const auto& it) { return drawn_.contains(it); });
  return names;
}

std::vector<std::string> GeneratedRounds::skipped() const {
  std::vector<std::string> names = run_.scenarios;
  std::erase_if(names, [&](const auto& it) {
    return drawn_.contains(it) || !learnt_.scenarios.waits_in_vain(it, run_);
  });
  return names;
}

std::vector<std::string> GeneratedRounds::never_completed() const {
  std::vector<std::string> names = run_.scenarios;
  std::erase_if(names, [&](const auto& it) {
    return !drawn_.contains(it) || learnt_.scenarios.has_completed(it);
  });
  return names;
}

}  // namespace clew::rounds
