// Administration: compactions, defragmentations, transfers and a membership change overlap, while a
// node is slow or the cluster is idle. A crash may find them half done.

#include <utility>

#include "harness/fault_effects.h"
#include "nemesis/rounds/round_kind.h"
#include "nemesis/rounds/tuning.h"
#include "nemesis/schedule/plan.h"

namespace clew::rounds {
namespace {

// The next write would repair much. The last one may be a delete, which leaves the least behind.
Nanos administer_idle_cluster(Draft& draft) {
  const Nanos latest = draft.elections(tuning::longest_fault);
  FaultRecord pause = draft.deal({.fault = "write-pause"});
  pause.on = {.event = "ack", .match = "write"};
  pause.lasts = 2 * latest + std::chrono::seconds(2);
  std::string last = draft.add(pause, latest);
  draft.add_upkeep("one", {.event = "applied", .match = last}, latest);
  // Clients still send the writes that they had planned.
  Trigger next{.event = "applied", .match = last, .delay = draft.election};
  if (draft.available.may_delete && draft.rng.chance(0.7)) {
    FaultRecord deletion = draft.deal({.fault = "ask", .target = "one"});
    deletion.parameters = {{"f", "write"}};
    deletion.on = pause.on;  // For its key.
    deletion.on.delay = next.delay;
    deletion.lasts = draft.moment();
    last = draft.add(deletion, latest);
    next = {.event = "healed", .match = last};
  }
  if (const std::string upkeep = draft.add_upkeep("one", next, 2 * latest); !upkeep.empty())
    next = {.event = "applied",
            .match = upkeep,
            .delay = draft.between(tuning::shortest_lead, tuning::longest_lead)};
  last = draft.add_crash("all", next, 2 * latest);
  draft.steps.front().until = {.event = "ack", .match = "read", .after = last, .count = 2};
  return latest;
}

// Enough writers fill a replication window.
void add_heavy_load(Draft& draft, const Trigger& on) {
  FaultRecord load = draft.deal(draft.rng.pick(draft.available.loads));
  load.on = on;
  load.lasts = draft.elections(2 * tuning::longest_moment);
  if (effects_of(load).floods && draft.available.batches_requests && draft.rng.chance(0.3)) {
    load.parameters = {{"writers", "100"}};
    load.lasts = draft.moment();
  }
  draft.add(std::move(load), draft.election);
}

Nanos draw_administration(Draft& draft) {
  Rng& rng = draft.rng;
  const AvailableFaults& available = draft.available;
  if (available.has_helper("write-pause") && !available.crashing.empty() && rng.chance(0.5))
    return administer_idle_cluster(draft);
  const Nanos length = draft.between(1, tuning::longest_fault);
  FaultRecord slow = draft.deal(!available.failing.empty() && rng.chance(0.4)
                                    ? FaultSpec{.fault = "disk", .kind = "slow-fsync"}
                                    : rng.pick(available.slowing),
                                "clients");
  slow.target = "one";
  slow.lasts = length;
  const std::string node = "hit:" + draft.add(slow, length);
  const auto soon = [&] {
    return Trigger{
        .event = "applied", .match = slow.id, .delay = draft.between(tuning::shortest_moment, 1)};
  };
  const auto somewhere = [&] { return rng.chance(0.6) ? node : "one"; };
  if (!available.loads.empty() && rng.chance(0.5)) add_heavy_load(draft, soon());
  for (auto left = rng.between(1, 3); left > 0; --left) {
    const std::string target = somewhere();
    draft.add_upkeep(target, soon(), length);
  }
  draft.changes_members = !available.replacing.empty() && rng.chance(0.5);
  if (draft.changes_members) {
    FaultRecord change = draft.deal(rng.pick(available.replacing));
    change.target = somewhere();
    change.on = soon();
    change.lasts = draft.moment();
    draft.add(std::move(change), length);
  }
  if (!available.crashing.empty() && rng.chance(0.5))
    draft.add_crash(trigger_node, draft.file_operation("", draft.steps.back().id), length);
  return length;
}

}  // namespace

RoundKind administration_kind() {
  return {"administration",
          "compactions, transfers and a membership change overlap, on a slow node or in an idle "
          "cluster",
          [](const AvailableFaults& it) {
            return !it.has_helper("flood") ? "a write operation"
                   : it.slowing.empty()    ? "the fault cpu, stall or hold"
                                           : "";
          },
          draw_administration};
}

}  // namespace clew::rounds
