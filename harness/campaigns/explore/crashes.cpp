// Crashes: the same nodes crash several times, each time in the middle of something that follows
// from the crash before. What a recovery got wrong often shows only in the next one.

#include "harness/campaigns/explore/draft.h"
#include "harness/campaigns/explore/tuning.h"

namespace clew::explore {
namespace {

Trigger event_at_victims(const std::string& event, const std::string& match,
                         const std::string& crash, double count) {
  return {.event = event,
          .match = match,
          .node = "hit:" + crash,
          .after = crash,
          .count = static_cast<int>(count)};
}

// Writes until the servers take a snapshot, if they do so soon.
std::string add_flood(Draft& draft, const std::string& target, const Trigger& on, Nanos latest) {
  FaultRecord flood = draft.deal({.fault = "flood"});
  flood.target = target;
  flood.on = on;
  flood.until = {.event = "reached", .match = "snapshot-taken", .count = 3};
  flood.lasts = draft.elections(tuning::longest_moment);
  return draft.add(flood, latest);
}

// So that the victims recover from a snapshot with other members. Returns the event of its end.
Trigger add_new_member(Draft& draft, Nanos latest) {
  FaultRecord change = draft.deal(draft.rng.pick(draft.palette.replacing));
  change.until = {.event = "ack", .match = "change"};
  change.lasts = draft.election;
  draft.changes_members = true;
  const Trigger changed{.event = "healed", .match = draft.add(change, latest)};
  return {.event = "healed", .match = add_flood(draft, "all", changed, latest)};
}

}  // namespace

Nanos draw_crashes(Draft& draft) {
  Rng& rng = draft.rng;
  const Palette& palette = draft.palette;
  Nanos end = draft.election;
  const auto add_crash = [&](const std::string& target, const Trigger& on) {
    FaultRecord crash = draft.deal(rng.pick(palette.crashing), "storm");
    crash.target = target;
    crash.on = on;
    crash.lasts = draft.elections(tuning::shortest_fault);
    return draft.add(crash, end + draft.election / 2);
  };
  Trigger start;
  if (palette.may_flood && !palette.replacing.empty() && rng.chance(0.3))
    start = add_new_member(draft, end += draft.elections(tuning::longest_fault));
  const std::string target =
      rng.pick(std::vector<std::string>{"one", "one", "leader", "leader", "majority", "all"});
  std::string previous = add_crash(target, start);
  const std::string victims = "hit:" + previous;
  const bool has_quorum = palette.nodes.size() > 2 && target != "majority" && target != "all";
  if (start.event.empty() && has_quorum && palette.may_flood && rng.chance(0.5)) {
    // The victim stays down until it needs a snapshot.
    const Nanos latest = draft.steps.front().planned_heal = draft.elections(tuning::longest_fault);
    const Trigger moved_on{.event = "ack", .match = "change", .after = previous};
    const std::string flood = add_flood(draft, "not-" + victims, moved_on, latest);
    draft.steps.front().until = {.event = "healed", .match = flood};
    end += draft.election / 2;
    // Such an fsync may never come, so no other crash waits for this one.
    if (palette.keeps_writes)
      add_crash(victims, event_at_victims("fsync", "rare", previous, log_uniform(1, 8, rng)));
  }
  for (auto left = rng.between(1, tuning::longest_round - 1); left > 0; --left) {
    // Their first fsyncs are those of the recovery, and later ones those of new writes.
    previous =
        add_crash(victims, palette.keeps_writes && rng.chance(0.7)
                               ? event_at_victims("fsync", ".", previous, log_uniform(1, 16, rng))
                               : event_at_victims("ack", "change", previous, 1));
    end += draft.election / 2;
  }
  return end;
}

}  // namespace clew::explore
