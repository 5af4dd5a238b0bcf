// A catch-up: a node is away or removed while the others take snapshots. When it returns and needs
// one, that comes late or meets a crash or administration.

#include <utility>

#include "harness/util/text.h"
#include "nemesis/parameters.h"
#include "nemesis/rounds/round_kind.h"
#include "nemesis/rounds/tuning.h"

namespace clew::rounds {
namespace {

class CatchUpDraw {
 public:
  explicit CatchUpDraw(Draft& draft) : draft_(draft) {}

  Nanos draw() {
    fall_behind();
    std::vector<void (CatchUpDraw::*)()> moves{&CatchUpDraw::administer};
    if (!available_.crashing.empty()) moves.insert(moves.end(), 3, &CatchUpDraw::crash);
    if (!available_.delaying.empty()) moves.push_back(&CatchUpDraw::delay_snapshot);
    for (auto left = rng_.between(1, 2); left > 0; --left) (this->*rng_.pick(moves))();
    if (available_.has_helper("elect") && rng_.chance(0.5))
      add(draft_.deal({.fault = "elect"}), node_,
          {.event = "healed", .match = away_, .delay = draft_.between(tuning::longest_moment, 1)},
          draft_.election);
    return longest_;
  }

 private:
  FaultRecord draw_absence() {
    if (!available_.replacing.empty() && rng_.chance(0.35)) {
      draft_.changes_members = true;
      return draft_.deal({.fault = "membership", .kind = "remove", .target = "follower"});
    }
    // What is sent to a node that is only paused or cut off may just arrive late.
    const bool crashes =
        !available_.crashing.empty() && (rng_.chance(0.6) || !available_.has("partition"));
    if (!crashes && !available_.has("partition"))
      return draft_.deal({.fault = "pause", .target = "follower"});
    FaultRecord away = draft_.deal(
        crashes ? rng_.pick(available_.crashing) : FaultSpec{.fault = "partition"}, "storm");
    if (!crashes) away.parameters = {{"reset", "true"}};
    // A leader leaves entries behind, and clients that wait for them.
    away.target = rng_.chance(crashes ? 0.7 : 0.3) ? "follower"
                  : crashes || rng_.chance(0.3)    ? "leader"
                                                   : "others->leader";
    if (away.target == "follower" && !crashes) away.target = "follower<->others";
    return away;
  }

  // So that the leader leaves with entries that the others have, and that it has not committed.
  Nanos slow_down_responses() {
    FaultRecord lag = draft_.deal({.fault = "packet", .kind = "delay"});
    lag.parameters = {{"delay", milliseconds_text(draft_.between(tuning::shortest_fault,
                                                                 tuning::shortest_lead))}};
    const Nanos lasts = draft_.between(tuning::shortest_lead, tuning::longest_moment);
    add(std::move(lag), "others->leader", {}, 2 * lasts);
    return lasts;
  }

  void fall_behind() {
    FaultRecord away = draw_absence(), flood = draft_.deal({.fault = "flood"});
    away.until = {.event = "healed", .match = flood.id};
    away.lasts = 2 * longest_;
    if (away.target.ends_with("leader") && available_.has("packet") && rng_.chance(0.7))
      away.planned = slow_down_responses();
    away_ = draft_.add(away, longest_);
    // A fault of links hits their senders.
    const bool hits_others = away.target == "others->leader";
    node_ = (hits_others ? "not-hit:" : "hit:") + away_;
    others_ = (hits_others ? "hit:" : "not-hit:") + away_;
    flood.until = {
        .event = "reached",
        .match = "snapshot-taken",
        .node = others_,
        .count = static_cast<int>(rng_.between(2, 5) * (std::ssize(available_.nodes) - 1))};
    flood_ =
        add(flood, others_, {.event = "ack", .match = "change", .node = others_, .after = away_},
            std::chrono::seconds(1));
    if (available_.may_aim("compact"))
      add(draft_.deal({.fault = "compact"}, "keep"), others_,
          {.event = "applied", .match = flood_, .delay = draft_.moment()}, draft_.moment());
  }

  // Some moment of the installation, or soon after the node's return where the logs show none.
  Trigger while_catching_up() {
    std::vector<Trigger> moments{{.event = "healed", .match = away_, .delay = draft_.moment()}};
    for (const char* situation : {"snapshot-transfer", "snapshot-installed"})
      if (!contains(available_.unobservable, situation))
        moments.insert(moments.end(), 2,
                       {.event = "reached",
                        .match = situation,
                        .node = node_,
                        .after = away_,
                        .delay = draft_.delay()});
    return rng_.pick(moments);
  }

  // For a new member, that may be in its first start.
  void crash() {
    const Trigger on =
        rng_.chance(0.5) ? draft_.file_operation(node_, flood_) : while_catching_up();
    draft_.add_crash(rng_.chance(0.8) ? node_ : "leader", on, longest_);
  }

  void administer() {
    const Trigger on = while_catching_up();
    draft_.add_upkeep(rng_.chance(0.7) ? node_ : "leader", on, longest_);
  }

  // Its first responses make the leader send it. If it is late enough it finds a candidate, or
  // comes after that of the next leader. If the response is late, it is sent twice.
  void delay_snapshot() {
    const Trigger on{.event = "send",
                     .match = "any",
                     .node = node_,
                     .after = flood_,
                     .count = static_cast<int>(log_uniform(1, 12, rng_))};
    const std::string links = rng_.pick(
        std::vector<std::string>{"others->trigger", "leader->trigger", "trigger->others"});
    FaultRecord lag = draft_.deal(rng_.pick(available_.delaying), "clients");
    const std::string late =
        add(std::move(lag), links, on, draft_.between(1, tuning::longest_fault));
    if (available_.has_helper("elect") && rng_.chance(0.5))
      add(draft_.deal({.fault = "elect"}), others_,
          {.event = "applied", .match = late, .delay = draft_.elections(tuning::longest_moment)},
          draft_.election);
  }

  std::string add(FaultRecord fault, const std::string& target, const Trigger& on, Nanos lasts) {
    fault.target = target;
    fault.on = on;
    fault.lasts = lasts;
    return draft_.add(std::move(fault), on.names_fault() ? 2 * longest_ : longest_);
  }

  Draft& draft_;
  Rng& rng_ = draft_.rng;
  const AvailableFaults& available_ = draft_.available;
  const Nanos longest_ = draft_.elections(tuning::longest_round) + std::chrono::seconds(1);
  std::string away_{}, flood_{};   // Ids of steps.
  std::string node_{}, others_{};  // Targets.
};

}  // namespace

RoundKind catch_up_kind() {
  return {"catch-up", "a node misses snapshots, and its own then comes late or meets a crash",
          [](const AvailableFaults& it) {
            return !it.may_force_snapshots()
                       ? "a write operation, and a system that takes snapshots"
                   : it.deposing.empty() ? deposing_faults
                                         : "";
          },
          [](Draft& draft) { return CatchUpDraw(draft).draw(); }};
}

}  // namespace clew::rounds
