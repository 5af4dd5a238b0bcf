#include "nemesis/rounds/round_variations.h"

#include <algorithm>

#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "harness/fault_uses.h"
#include "harness/util/nearest.h"
#include "nemesis/rounds/tuning.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/scenarios.h"
#include "nemesis/targets.h"

namespace clew::rounds {
namespace {

bool is_playable_on(const FaultRecord& step, const std::vector<std::string>& nodes) {
  const std::unique_ptr<Fault> fault = make_fault(step);
  return fault->why_not_on(nodes.size()).empty() &&
         (parse_hit_target(step.target) ||
          is_target(fault->targets(), target_at(step.target, nodes.front()), nodes));
}

bool may_cure(const FaultRecord& step) {
  const FaultEffects effects = effects_of(step);
  return effects.restarts_servers || effects.needs_voter || uses_of(step).moves_leader ||
         (!effects.clients_only && TargetParts(step.target).has("leader"));
}

// It comes while another step is under way, or within moments of something that a server does.
bool aims_at_moment(const FaultRecord& step) {
  return !step.on.event.empty() && step.on.event != trigger_event::healed &&
         step.on.event != trigger_event::ack;
}

}  // namespace

void look_before_cures(Draft& draft) {
  Nanos waits{};
  for (FaultRecord& step : draft.steps) {
    if (step.latest != never) step.latest += waits;
    if (const std::string_view flag = uses_of(step).no_retry_flag; !flag.empty())
      step.parameters.emplace_back(flag, "true");
    std::ranges::sort(step.parameters);
    step.looks_first = may_cure(step) && !aims_at_moment(step) &&
                       (!step.on.event.empty() || step.planned == Nanos{0});
    if (step.looks_first && !step.on.event.empty()) waits += draft.elections(tuning::longest_fault);
  }
}

void add_lasting_fault(Draft& draft, Nanos length) {
  std::vector<FaultSpec> specs = draft.available.deposing;
  std::erase_if(specs, [](const FaultSpec& it) { return uses_of(it.plan()).must_be_brief; });
  if (specs.empty() || std::ranges::any_of(draft.steps, [](const FaultRecord& step) {
        const FaultEffects effects = effects_of(step);
        return effects.changes_membership || effects.partial_network || effects.pauses_writes;
      }))
    return;
  FaultRecord fault = draft.deal(draft.rng.pick(specs));
  fault.parameters.clear();
  fault.target = draft.rng.chance(0.5)             ? "leader"
                 : takes_target(fault, "minority") ? "minority"
                                                   : "one";
  fault.planned = in_elections(draft.rng.unit(), length);
  fault.lasts = length + 2 * progress_limit;
  fault.until = {.event = trigger_event::applied, .match = draft.add_mark("one", {}, never)};
  FaultRecord& look = draft.steps.back();
  look.looks_first = true;
  look.planned += length + draft.elections(tuning::longest_fault);
  look.planned_heal += look.planned;
  draft.add(std::move(fault), never);
}

bool fits(const std::vector<FaultRecord>& steps, const AvailableFaults& available) {
  const std::size_t nodes = available.nodes.size();
  static const std::vector<std::string> scenarios = scenario_names();
  return std::ranges::all_of(steps, [&](const FaultRecord& step) {
    const FaultEffects effects = effects_of(step);
    const std::string name = step_of(step).scenario;
    return is_playable_on(step, available.nodes) &&
           (uses_of(step).helper != FaultUses::Helper::always ||
            available.has_helper(step.fault)) &&
           (nodes > 1 || !takes_target(step, "n1->n2")) &&
           (nodes > 2 || !effects.changes_membership) &&
           (!contains(scenarios, name) || contains(available.scenarios, name));
  });
}

}  // namespace clew::rounds
