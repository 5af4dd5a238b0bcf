// Crashes: the same nodes crash several times, and something else happens to them in between. What
// a recovery got wrong often shows only in the next one, or once the node leads.

#include "harness/fault_uses.h"
#include "nemesis/rounds/round_kind.h"
#include "nemesis/rounds/tuning.h"
#include "nemesis/schedule/plan.h"

namespace clew::rounds {
namespace {

// Each step waits for an event after the step before, so the round ends at one that cannot come.
class CrashDraw {
 public:
  explicit CrashDraw(Draft& draft) : draft_(draft) {}

  Nanos draw() {
    const std::string target =
        rng_.pick(std::vector<std::string>{"one", "one", "one", "leader", "majority", "all"});
    has_quorum_ = available_.nodes.size() > 2 && target != "majority" && target != "all";
    add_crash(target, {});
    victims_ = "hit:" + last_;
    for (auto left = rng_.between(1, tuning::longest_round - 1); left > 0; --left)
      (this->*rng_.pick(interludes()))();
    if (available_.has_helper("elect")) add_until_write({.fault = "elect"}, victims_);
    return end_;
  }

 private:
  using Interlude = void (CrashDraw::*)();  // It ends with the next crash.

  std::vector<Interlude> interludes() const {
    std::vector<Interlude> all{&CrashDraw::crash_in_recovery};
    if (available_.may_force_snapshots()) all.push_back(&CrashDraw::take_snapshot);
    if (available_.may_force_snapshots() || !available_.upkeep.empty())
      all.push_back(&CrashDraw::crash_in_snapshot);
    if (available_.may_force_snapshots() && has_quorum_)
      all.push_back(&CrashDraw::install_snapshot);
    if (!available_.failing.empty()) all.push_back(&CrashDraw::fail_disk);
    if (!available_.replacing.empty() && !draft_.changes_members)
      all.push_back(&CrashDraw::change_members);
    return all;
  }

  // Their first file operations are those of the recovery, and later ones those of new writes.
  void crash_in_recovery() {
    if (available_.keeps_writes && rng_.chance(0.7)) {
      Trigger moment = draft_.file_operation(victims_, last_);
      moment.match = ".";  // A recovery may have no rare one.
      if (rng_.chance(0.5)) moment.event = trigger_event::fsync;
      return add_crash(victims_, moment);
    }
    add_crash(victims_, {.event = "ack", .match = "change", .node = victims_, .after = last_});
  }

  // The next step need not wait for a crash whose file operation never comes.
  void crash_in_snapshot() {
    if (available_.upkeep.empty() || (available_.may_force_snapshots() && rng_.chance(0.5))) {
      add_flood("all", victims_);
    } else {
      end_ += draft_.election / 2;
      last_ = draft_.add_upkeep(victims_, write_after_last(), latest());
    }
    draft_.add_crash(trigger_node, draft_.file_operation(victims_, last_),
                     2 * end_ + std::chrono::seconds(1));
    add_crash(victims_, after_last(draft_.election));
  }

  void take_snapshot() {
    add_flood("all", victims_);
    add_crash(victims_, after_last());
  }

  // The victim of the last crash stays down until the others have dropped what it lacks.
  void install_snapshot() {
    const std::size_t absence = draft_.steps.size() - 1;
    const std::string others = "not-" + victims_;
    add_flood(others, others);
    if (available_.restart_shortens_log) add_crash(others, after_last());
    FaultRecord& away = draft_.steps[absence];
    away.until = available_.restart_shortens_log ? write_after_last() : after_last();
    (away.on.event.empty() ? away.planned_heal : away.lasts) =
        draft_.elections(tuning::longest_round);
    last_ = away.id;
    if (rng_.chance(0.5)) crash_in_recovery();
    add_crash(victims_, after_last(a_while()));
  }

  void fail_disk() {
    FaultRecord fault = draft_.deal(rng_.pick(available_.failing));
    fault.lasts = a_while();
    add(fault, victims_, after_last(a_while()));
    add_crash(victims_, after_last());
  }

  // They recover the change from their log, or from a snapshot.
  void change_members() {
    draft_.changes_members = true;
    add_until_write(rng_.pick(available_.replacing), rng_.chance(0.5) ? victims_ : "one");
    if (available_.may_force_snapshots() && rng_.chance(0.5)) return take_snapshot();
    add_crash(victims_, after_last());
  }

  // A restart may take longer than an election.
  Nanos latest() const { return 3 * end_ + std::chrono::seconds(3); }
  Nanos a_while() const { return draft_.between(tuning::longest_moment, 1); }
  Trigger write_after_last() const { return {.event = "ack", .match = "change", .after = last_}; }
  Trigger after_last(Nanos delay = {}) const {
    return {.event = "healed", .match = last_, .delay = delay};
  }

  void add(FaultRecord fault, const std::string& target, const Trigger& on) {
    fault.target = target;
    fault.on = on;
    end_ += draft_.election / 2;
    last_ = draft_.add(std::move(fault), latest());
  }

  void add_crash(const std::string& target, const Trigger& on) {
    end_ += draft_.election / 2;
    last_ = draft_.add_crash(target, on, latest());
  }

  // Writes until `watched` have taken snapshots, if they do so soon.
  void add_flood(const std::string& target, const std::string& watched) {
    FaultRecord flood = draft_.deal({.fault = "flood"});
    flood.until = {.event = "reached",
                   .match = "snapshot-taken",
                   .node = watched,
                   .count = watched == victims_ ? 1 : 3};
    flood.lasts = draft_.elections(2 * tuning::longest_moment);
    add(flood, target, write_after_last());
  }

  void add_until_write(const FaultSpec& spec, const std::string& target) {
    FaultRecord fault = draft_.deal(spec);
    fault.until = {
        .event = "ack", .match = "change", .node = uses_of(fault).moves_leader ? target : ""};
    fault.lasts = draft_.elections(tuning::longest_fault);
    add(fault, target, after_last());
  }

  Draft& draft_;
  Rng& rng_ = draft_.rng;
  const AvailableFaults& available_ = draft_.available;
  std::string victims_{}, last_{};  // A target, and the id of the step that the next one follows.
  bool has_quorum_ = false;         // Without the victims.
  Nanos end_{};                     // About when the last step ends.
};

}  // namespace

RoundKind crashes_kind() {
  return {"crashes",
          "the same nodes crash again and again, with snapshots and disk errors in between",
          [](const AvailableFaults& it) {
            return it.crashing.empty() ? "the fault kill or power-loss" : "";
          },
          [](Draft& draft) { return CrashDraw(draft).draw(); }};
}

}  // namespace clew::rounds
