// A catch-up: a node is away or removed while the others take snapshots. When it returns and needs
// one, it crashes or has to lead.

#include "harness/campaigns/explore/draft.h"
#include "harness/campaigns/explore/tuning.h"
#include "harness/util/text.h"

namespace clew::explore {
namespace {

// Some moment of the installation, or soon after the node's return where the logs show none.
Trigger moment_of_catching_up(Draft& draft, const std::string& away) {
  const std::string node = "hit:" + away;
  std::vector<Trigger> moments;
  for (const char* situation : {"snapshot-transfer", "snapshot-installed"})
    if (!contains(draft.palette.unobservable, situation))
      moments.push_back({.event = "reached",
                         .match = situation,
                         .node = node,
                         .after = away,
                         .delay = draft.delay()});
  if (moments.empty())
    return {.event = "healed", .match = away, .delay = draft.between(tuning::shortest_moment, 1)};
  return draft.rng.pick(moments);
}

}  // namespace

Nanos draw_catch_up(Draft& draft) {
  Rng& rng = draft.rng;
  const Palette& palette = draft.palette;
  const Nanos longest = draft.elections(tuning::longest_round) + std::chrono::seconds(1);
  const bool is_replaced = !palette.replacing.empty() && rng.chance(0.5);
  // What is sent to a node that is only paused or cut off may just arrive late.
  const auto& absences = palette.crashing.empty() ? palette.deposing : palette.crashing;
  FaultRecord away = draft.deal(
      is_replaced ? FaultSpec{.fault = "membership", .kind = "remove"} : rng.pick(absences),
      palette.crashing.empty() ? "flap" : "storm");
  FaultRecord flood = draft.deal({.fault = "flood"});
  away.target = takes_target(away, "follower<->others") ? "follower<->others" : "follower";
  away.until = {.event = "healed", .match = flood.id};
  away.lasts = 2 * longest;
  flood.target = "not-hit:" + away.id;
  flood.on = {.event = "applied", .match = draft.add(away, longest)};
  flood.until = {.event = "reached",
                 .match = "snapshot-taken",
                 .node = flood.target,
                 .count = static_cast<int>(rng.between(2, 5) * (std::ssize(palette.nodes) - 1))};
  flood.lasts = std::chrono::seconds(1);
  draft.add(flood, longest);

  const bool crashes = !palette.crashing.empty() && rng.chance(0.75);
  if (!crashes && !palette.may_elect) return longest;
  FaultRecord next =
      crashes ? draft.deal(rng.pick(palette.crashing), "storm") : draft.deal({.fault = "elect"});
  next.target = "hit:" + away.id;
  // A new member that is down could not finish its change.
  next.on = crashes && !is_replaced
                ? moment_of_catching_up(draft, away.id)
                : Trigger{.event = "healed", .match = away.id, .delay = draft.delay()};
  next.lasts = draft.elections(crashes ? tuning::shortest_fault : 1);
  draft.add(next, 2 * longest);
  return longest;
}

}  // namespace clew::explore
