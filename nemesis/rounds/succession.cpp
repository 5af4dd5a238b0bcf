// A succession deposes a few leaders in a row, each at a random moment after its election. Other
// faults set in just before, and all end close together once the rest of the cluster has moved on.
// So the old leader and its late messages meet the new one in a random order.

#include <algorithm>
#include <utility>

#include "harness/fault_effects.h"
#include "harness/util/text.h"
#include "nemesis/rounds/round_kind.h"
#include "nemesis/rounds/tuning.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/targets.h"

namespace clew::rounds {
namespace {

// The faults of one leader. Until they are placed, their `planned` counts from its election, and
// their targets call it "leader".
struct Reign {
  FaultRecord fall{};  // Deposes it.
  std::vector<FaultRecord> others{};
};

class SuccessionDraw {
 public:
  explicit SuccessionDraw(Draft& draft) : draft_(draft), rng_(draft.rng) {}

  Nanos draw() {
    std::vector<Reign> reigns{draw_reign(false)};
    while (reigns.size() < tuning::longest_round && (reigns.size() > 1 ? by_chance() : rarely()))
      reigns.push_back(draw_reign(!rarely()));
    Nanos end{};
    for (std::size_t i = 0; i < reigns.size(); ++i) {
      Reign& reign = reigns[i];
      draw_ends(reign, i + 1 < reigns.size() ? &reigns[i + 1] : nullptr);
      reign.others.push_back(reign.fall);
      for (const FaultRecord& fault : reign.others)
        place(fault, i == 0 ? nullptr : &reigns[i - 1], end);
      end += reign.fall.planned + draft_.election;
      if (reign.fall.until.event == trigger_event::ack) add_aftermath(reign.fall, end);
    }
    return end;
  }

 private:
  bool by_chance() { return rng_.chance(0.5); }
  bool rarely() { return rng_.chance(0.25); }
  Nanos moment() const { return draft_.moment(); }

  // Only the key of a plain write can be asked for.
  Trigger write_without(const FaultRecord& fall) const {
    return {.event = "ack",
            .match = draft_.available.has_helper("ask") ? "write" : "change",
            .node = "not-hit:" + fall.id,
            .after = fall.id};
  }

  // A short one ends about at its first messages.
  Reign draw_reign(bool is_short) {
    Reign reign{draft_.deal(rng_.pick(draft_.available.deposing), "flap")};
    FaultRecord& fall = reign.fall;
    fall.target = takes_target(fall, "leader->others") && rarely() ? "leader->others" : "leader";
    fall.planned = !is_short     ? draft_.between(tuning::longest_moment, tuning::longest_lead)
                   : by_chance() ? Nanos{0}
                                 : moment();
    for (auto left = rng_.between(is_short ? 0 : 1, 2); left > 0; --left) {
      FaultRecord& fault = reign.others.emplace_back(draw_side_fault(fall));
      fault.planned = effects_of(fault).stops_nodes
                          ? fall.planned + draft_.between(tuning::shortest_moment, 1)
                          : std::max(Nanos{0}, fall.planned - draft_.between(tuning::shortest_lead,
                                                                             tuning::longest_lead));
    }
    // Requests of its own clients would wake it, or wait ahead of later ones.
    if (draft_.available.may_pause_clients && !is_short && rarely())
      reign.others.push_back(draft_.deal({.fault = "client-pause", .target = "leader"}));
    return reign;
  }

  // "follower" would wait until a majority knows the new leader.
  FaultRecord draw_side_fault(const FaultRecord& fall) {
    const std::vector<FaultSpec>& delaying = draft_.available.delaying;
    const FaultSpec spec =
        !delaying.empty() && !rarely() ? rng_.pick(delaying) : draft_.any_fault();
    FaultRecord fault = draft_.deal(spec, "clients");  // The leader must still be found.
    if (!spec.target.empty()) return fault;
    if (fault.target == "follower") fault.target = "one";
    if (takes_target(fault, "leader->others")) {
      // A leader that crashes never gets the late messages to it, but those from it arrive.
      const bool is_inbound = effects_of(fall).restarts_servers ? rarely() : !rarely();
      const std::string peers = rarely() ? "majority" : "others";
      fault.target = is_inbound ? peers + "->leader" : "leader->" + peers;
    } else if (effects_of(fault).stops_nodes) {  // The election needs the nodes back.
      fault.target = takes_target(fault, "all") && by_chance() ? "all" : "one";
      fault.lasts = moment();
    } else {
      fault.lasts = draft_.between(tuning::longest_moment, 1);
    }
    return fault;
  }

  void draw_ends(Reign& reign, const Reign* next) {
    Trigger moved_on{.event = "leader", .match = "any", .after = reign.fall.id};
    if (next != nullptr && by_chance()) {
      moved_on = {.event = "applied", .match = next->fall.id};
    } else if (next == nullptr) {  // Otherwise the next leader may fall before any write.
      moved_on = write_without(reign.fall);
      moved_on.count = static_cast<int>(rng_.between(1, 2));
    }
    reign.fall.until = moved_on;
    reign.fall.until.delay = moment();
    for (FaultRecord& fault : reign.others) {
      if (fault.lasts != never) continue;
      // Then nobody repairs what its late messages do.
      const bool ends_at_fall =
          fault.planned < reign.fall.planned &&
          TargetParts(fault.target).to != std::vector<std::string>{"leader"} && by_chance();
      fault.until = ends_at_fall  ? Trigger{.event = "applied", .match = reign.fall.id}
                    : by_chance() ? moved_on
                                  : Trigger{.event = "healed", .match = reign.fall.id};
      fault.until.delay = moment();
    }
  }

  void place(FaultRecord fault, const Reign* previous, Nanos elected) {
    if (fault.lasts == never) fault.lasts = draft_.elections(tuning::longest_fault + 1);
    if (previous != nullptr) {
      fault.on = {.event = "leader", .match = "any", .after = previous->fall.id};
      fault.on.delay = std::exchange(fault.planned, Nanos{0});
      if (takes_target(fault, "n1"))
        fault.target = replace_all(fault.target, "leader", trigger_node);
    }
    draft_.add(std::move(fault), elected + draft_.elections(tuning::longest_fault));
  }

  // At the first write without the old leader.
  void add_aftermath(const FaultRecord& fall, Nanos expected) {
    const auto add = [&](const std::string& fault, const std::string& target) -> FaultRecord& {
      return draft_.steps.emplace_back(
          FaultRecord{.id = draft_.next_id(fault),
                      .fault = fault,
                      .target = target + fall.id,
                      .planned_heal = never,
                      .on = write_without(fall),
                      .lasts = draft_.elections(tuning::longest_moment),
                      .latest = expected + draft_.elections(tuning::longest_fault)});
    };
    if (draft_.available.may_aim("compact") && rarely())
      add("compact", "not-hit:");  // So it needs a snapshot.
    if (!draft_.available.has_helper("ask") || effects_of(fall).restarts_servers) return;
    FaultRecord& read = add("ask", "hit:");  // Its own clients may all be waiting.
    read.until = {.event = "healed", .match = fall.id};
    read.parameters = {{"times", "2"}};
  }

  Draft& draft_;
  Rng& rng_;
};

}  // namespace

RoundKind succession_kind() {
  return {"succession", "several leaders in a row are deposed, while their messages are late",
          [](const AvailableFaults& it) { return it.deposing.empty() ? deposing_faults : ""; },
          [](Draft& draft) { return SuccessionDraw(draft).draw(); }};
}

}  // namespace clew::rounds
