#include "nemesis/planner/adaptation.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "harness/nemesis.h"
#include "nemesis/faults/packet.h"
#include "nemesis/planner/snapshot_absence.h"
#include "nemesis/rounds/tuning.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

namespace tuning = rounds::tuning;

Nanos multiplied(Nanos time, double factor) {
  return std::chrono::round<std::chrono::milliseconds>(time * factor);
}

bool has_option(const FaultRecord& step, std::string_view name) {
  return std::ranges::count(FaultRegistry::instance().find("fault", step.fault).options, name,
                            &OptionSpec::name) > 0;
}

// The fault that does the same and also loses unsynced writes; `fault` if there is none.
std::string lossy_form(const std::string& fault) {
  for (const auto& [name, entry] : FaultRegistry::instance().entries())
    if (effects_of({.fault = std::string(name)}).without_lossy_disks == fault)
      return std::string(name);
  return fault;
}

// The first round of a scenario is as it is written, but for the moment of a crash.
void vary(std::vector<FaultRecord>& steps, const ScenarioTraits& traits, bool again,
          const PlannerSetting& run, Rng& rng) {
  for (FaultRecord& step : steps) {
    if (!traits.aims.empty()) {  // Short delays most often: most steps take little time.
      if (step.on.delay < tuning::shortest_scaled && !effects_of(step).clients_only)
        step.on.delay = multiplied(step.on.delay, 2 * std::pow(rng.unit(), 2));
    } else if (again) {
      step.on.delay = multiplied(step.on.delay, 0.5 + rng.unit());
    }
    // Which fsync is the critical one differs from system to system. A kill keeps what was
    // written, so it tries the last one first.
    if (step.on.event == trigger_event::fsync && step.on.count > 1 &&
        (again || effects_of(step).loses_unsynced_writes))
      step.on.count = static_cast<int>(rng.between(1, step.on.count));
    if (again && rng.chance(tuning::varied_share)) step.fault = lossy_form(step.fault);
    // On one node only: the others go on if it cannot repair its files.
    if (run.tears_writes && has_option(step, "kept") && parameter_of(step, "kept").empty() &&
        step.target != "all" && rng.chance(tuning::torn_share))
      step.parameters = {{"kept", "0.5"}};
  }
  FaultRecord& first = steps.front();
  const std::size_t with_one_more_spare = traits.needs_two_spare_nodes ? 7 : 5;
  if (again && run.nodes >= with_one_more_spare && effects_of(first).only_cuts_links &&
      (first.target == "leader" || first.target == "follower<->others") &&
      rng.chance(tuning::varied_share))
    first.target = TargetParts(first.target).from[0] + "+follower<->others";
}

// Of fewer than five nodes, those outside a pair can elect nobody.
void keep_cut_side_a_minority(std::vector<FaultRecord>& steps, std::size_t nodes) {
  const auto awaits_others = [&](const FaultRecord& step) {
    return step.on.event == trigger_event::leader ||
           step.until.node == "not-hit:" + steps.front().id;
  };
  if (nodes < 5 && steps.front().target == "leader+follower<->others" &&
      std::ranges::any_of(steps, awaits_others))
    steps.front().target = "leader<->others";
}

void wait_only_for_the_observable(std::vector<FaultRecord>& steps, bool is_first,
                                  const PlannerSetting& run) {
  // On a timer it would as often strike after the installation, in place of the step for that.
  if (!run.is_observable("snapshot-transfer"))
    std::erase_if(steps, [](const auto& step) { return step.on.match == "snapshot-transfer"; });
  for (FaultRecord& step : steps)
    if (step.on.event == trigger_event::reached && !run.is_observable(step.on.match) &&
        (step.on.match != "snapshot-taken" || !is_first))  // The disk may show that.
      step.on = {.event = "healed", .match = step.on.after, .delay = tuning::blind_delay};
}

// Not where the wait is itself a check of progress.
void give_up_on_slow_starts(std::vector<FaultRecord>& steps, Nanos restart) {
  const Nanos limit =
      std::max<Nanos>(tuning::quickest_slow_start, tuning::slow_start_in_restarts * restart);
  for (FaultRecord& step : steps)
    if (has_option(step, "responds-within") &&
        ((&step == &steps.back() && !effects_of(step).partial_network) ||
         has_flag(step, "sole-candidate")))
      step.parameters.emplace_back("responds-within",
                                   std::to_string(limit / std::chrono::milliseconds(1)) + "ms");
}

// Unless the scenario is about late messages already.
void maybe_slow_down(std::vector<FaultRecord>& steps, const std::string& round, Nanos start,
                     Rng& rng) {
  using namespace std::chrono_literals;
  // Reads at followers cross them four times, and must be answered before their clients give up.
  constexpr std::array delays{"5ms", "10ms", "15ms"};
  if (!rng.chance(tuning::varied_share) ||
      std::ranges::any_of(steps, [](const auto& it) { return effects_of(it).needs_fast_links; }))
    return;
  FaultRecord slow = delay_of_all_links(delays.at(rng.below(delays.size())));
  slow.id = round + "/slow";
  slow.planned = start;
  slow.planned_heal = start + 2500ms;
  slow.until = {.event = "healed", .match = steps.back().id, .delay = 100ms};
  steps.insert(steps.begin(), std::move(slow));
}

}  // namespace

void scale_times(FaultRecord& fault, Nanos start, double factor) {
  const auto scaled = [factor](Nanos time) {
    return time == never || time < tuning::shortest_scaled ? time : multiplied(time, factor);
  };
  for (Nanos* time : {&fault.planned, &fault.planned_heal, &fault.latest})
    if (*time != never) *time = start + scaled(*time - start);
  for (Nanos* time : {&fault.lasts, &fault.on.delay, &fault.until.delay}) *time = scaled(*time);
}

double ScenarioState::time_scale(const PlannerSetting& run) const {
  // A slow start is no reason for a longer partition.
  const double scale =
      restarts_servers || run.election == Nanos{0} || run.restart == Nanos{0}
          ? run.time_scale
          : std::min(run.time_scale, std::max(1.0, run.election / (1.0 * tuning::usual_election)));
  return std::max(scale,
                  traits.tight ? static_cast<double>(run.election / tuning::tight_election) : 0);
}

std::vector<FaultRecord> ScenarioState::round(const PlannerSetting& run, Nanos start, int absence,
                                              Rng& rng) const {
  const std::string id = name + "#" + std::to_string(plays);
  std::vector<FaultRecord> steps = scenario_at(name, id, start);
  vary(steps, traits, completed > 0, run, rng);
  keep_cut_side_a_minority(steps, run.nodes);
  if (traits.needs_snapshot)
    run.restart_shortens_log ? restart_leader_in_absence(steps, id)
                             : lengthen_absence(steps, absence);
  wait_only_for_the_observable(steps, plays == 1, run);
  if (run.restart > Nanos{0}) give_up_on_slow_starts(steps, run.restart);
  if (traits.slow_links) maybe_slow_down(steps, id, start, rng);
  return steps;
}

}  // namespace clew
