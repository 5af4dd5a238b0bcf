#include "nemesis/rounds/swarm.h"

#include <algorithm>
#include <string>
#include <utility>

#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "harness/fault_uses.h"
#include "nemesis/rounds/operations.h"
#include "nemesis/rounds/tuning.h"
#include "nemesis/schedule/named_rounds.h"
#include "nemesis/schedule/recovery_check.h"

namespace clew::rounds {
namespace {

constexpr int fewest_steps = 2, most_steps = 5;
constexpr double latest_begin = 0.7, shortest_step = 0.1;  // Of the round's length.

// Besides faults, what operators and clients do to a cluster.
std::vector<FaultSpec> kinds_to_survive(const AvailableFaults& available) {
  std::vector<FaultSpec> kinds = available.kinds();
  for (const FaultSpec& helper : available.helpers) {
    const FaultRecord plan = helper.plan();
    const FaultUses uses = uses_of(plan);
    if (uses.in_swarm && (available.checks_recovery || !demands_recovery(plan)) &&
        (available.may_pause_clients || !effects_of(plan).pauses_clients))
      kinds.emplace_back(helper).target = uses.swarm_target;
  }
  return kinds;
}

// `fault` has a random target already, which stays if it takes no node.
void aim(FaultRecord& fault, const std::string& victim, Rng& rng) {
  const std::string node =
      rng.pick(std::vector<std::string>{victim, victim, victim, "leader", "leader", "one"});
  const FaultEffects effects = effects_of(fault);
  const bool takes_node = takes_target(fault, "n1");
  if (takes_target(fault, "n1->others") && (!takes_node || rng.chance(0.7))) {
    fault.target = rng.pick(
        std::vector<std::string>{node + "->others", "others->" + node, node + "<->others"});
  } else if (effects.stops_nodes && !effects.freezes && !effects.changes_membership &&
             takes_target(fault, "all") && rng.chance(0.15)) {
    fault.target = "all";
  } else if (takes_node && !effects.only_cuts_links && !effects.clients_only) {
    fault.target = node;
  }
}

}  // namespace

void Swarm::begin_run(const AvailableFaults& available, Rng& rng) {
  few_.clear();
  if (!available.faults.empty()) few_ = learnt_.few_of(kinds_to_survive(available), rng);
}

Nanos Swarm::draw(Draft& draft) {
  if (few_.empty()) return {};
  Rng& rng = draft.rng;
  draft.name = swarm_round;
  draft.few = few_;
  const std::string victim = rng.pick(draft.available.nodes);
  const double length = 1 + (tuning::longest_round - 1) * rng.unit();
  // It looks, so that every node must have served again before and after the round.
  const std::string begin = draft.add_mark("all", {}, never);
  draft.steps.back().looks_first = true;
  double end = 0;
  for (auto left = rng.between(fewest_steps, most_steps); left > 0; --left) {
    const FaultSpec spec = draft.any_fault();
    if (uses_of(spec.plan()).needs_own_round) {
      if (draft.steps.size() > 1) continue;
      left = 1;
    }
    FaultRecord fault = draft.deal(spec, draft.traits.has_costly_starts ? "storm" : "");
    if (spec.target.empty()) aim(fault, victim, rng);
    allow_other_faults(fault);
    const double at = draft.steps.size() == 1 ? 0 : latest_begin * length * rng.unit();
    const double lasts = effects_of(fault).floods ? tuning::longest_moment
                                                  : length * log_uniform(shortest_step, 1, rng);
    fault.on = {.event = trigger_event::applied, .match = begin, .delay = draft.elections(at)};
    if (fault.lasts == never) fault.lasts = draft.elections(lasts);
    draft.add(std::move(fault), longest_step);
    end = std::max(end, at + lasts);
  }
  return draft.elections(end + 1);
}

void Swarm::learn(const std::vector<FaultRecord>& /*drawn*/, const Played& played) {
  for (const Round& round : named_rounds(played.steps)) {
    if (step_of(round.front()).scenario != swarm_round) continue;
    // A fault that has a round to itself counts for the steps that it displaces.
    const int turns = uses_of(round.back()).needs_own_round ? (fewest_steps + most_steps) / 2 : 1;
    for (int turn = 0; turn < turns; ++turn) learnt_.learn(round);
  }
}

}  // namespace clew::rounds
