#include "nemesis/rounds/round_variations.h"

#include <algorithm>

#include "harness/fault_effects.h"
#include "nemesis/rounds/tuning.h"
#include "nemesis/targets.h"

namespace clew::rounds {
namespace {

bool may_cure(const FaultRecord& step) {
  const FaultEffects effects = effects_of(step);
  return effects.restarts_servers || effects.needs_voter || step.fault == "elect" ||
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
    if (step.fault == "elect") step.parameters.emplace_back("once", "true");
    std::ranges::sort(step.parameters);
    step.looks_first = may_cure(step) && !aims_at_moment(step) &&
                       (!step.on.event.empty() || step.planned == Nanos{0});
    if (step.looks_first && !step.on.event.empty()) waits += draft.elections(tuning::longest_fault);
  }
}

void add_lasting_fault(Draft& draft, Nanos length) {
  std::vector<FaultSpec> specs = draft.available.deposing;
  std::erase_if(specs, [](const FaultSpec& it) { return it.fault == "hold"; });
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

void fit_events(std::vector<FaultRecord>& steps, const AvailableFaults& available) {
  if (available.has_fine_events) return;
  for (FaultRecord& step : steps)
    for (Trigger* it : {&step.on, &step.until}) {
      if (it->event == trigger_event::file) it->event = trigger_event::fsync;
      if (it->event == trigger_event::send || (it->is_of_disk() && !available.reports_fsyncs))
        *it = {trigger_event::log, ".", it->node, it->after, 1, it->delay};
    }
}

}  // namespace clew::rounds
