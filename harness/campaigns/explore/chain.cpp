// A chain: a fault on the clock, and a few that each wait for an event after an earlier one.

#include <algorithm>
#include <utility>

#include "harness/campaigns/explore/draft.h"
#include "harness/campaigns/explore/tuning.h"
#include "harness/fault_effects.h"
#include "nemesis/schedule/plan.h"

namespace clew::explore {
namespace {

using Names = std::vector<std::string>;

// Of an event that happens at one node.
bool has_node(const Trigger& trigger) {
  return !trigger.event.empty() && trigger.event != "applied" && trigger.event != "healed";
}

bool is_one_node(const std::string& target) {
  return std::ranges::count(Names{trigger_node, "leader", "follower", "one"}, target) > 0;
}

bool is_likely(const Trigger& trigger) {
  return trigger.event != "reached" && (trigger.event != "send" || trigger.match == "any");
}

class ChainDraw {
 public:
  explicit ChainDraw(Draft& draft) : draft_(draft), rng_(draft.rng) {}

  Nanos draw() {
    std::vector<FaultRecord>& steps = draft_.steps;
    Nanos begins{}, end{};
    for (auto left = rng_.between(1, tuning::longest_chain); left > 0; --left) {
      const FaultSpec& spec = draft_.any_fault();
      FaultRecord fault = draft_.deal(spec);
      const FaultRecord* earlier =
          steps.empty()
              ? nullptr
              : &steps[is_likely(steps.back().on) && rng_.chance(0.7) ? steps.size() - 1 : 0];
      if (earlier != nullptr) begins += follow(fault, *earlier);
      if (spec.target.empty()) aim(fault, earlier);
      if (fault.lasts == never) fault.lasts = draw_end(fault, earlier);
      end = std::max(end, begins + length_of(fault));
      if (earlier == nullptr)
        fault.planned_heal = std::exchange(fault.lasts, never);
      else
        fault.latest = begins + draft_.elections(tuning::longest_wait);
      steps.push_back(std::move(fault));
    }
    const FaultRecord subject = rng_.pick(steps);
    if (draft_.palette.proofs.empty() || !is_one_node(subject.target) ||
        !rng_.chance(tuning::with_proof))
      return end;
    add_proof(subject.id, end);
    return end + draft_.election;
  }

 private:
  void add_proof(const std::string& after, Nanos end) {
    FaultRecord proof = rng_.pick(draft_.palette.proofs);
    proof.id = draft_.next_id(proof.id);
    for (std::string* node : {&proof.target, &proof.until.node})
      if (*node == draft_.palette.nodes.front()) *node = "hit:" + after;
    proof.on = {.event = "healed", .match = after, .delay = draft_.delay()};
    proof.until.count = std::min(proof.until.count, tuning::most_awaited_acks);
    proof.lasts = draft_.elections(tuning::longest_fault);
    proof.latest = end + proof.lasts;
    draft_.steps.push_back(std::move(proof));
  }

  // Sets what `fault` waits for, and returns about how long that takes.
  Nanos follow(FaultRecord& fault, const FaultRecord& earlier) {
    Names events{"applied", "applied", "applied", "healed", "healed", "send", "send", "ack"};
    if (draft_.palette.has_leader) events.insert(events.end(), {"leader", "leader"});
    if (effects_of(fault).stops_nodes) events.insert(events.end(), {"fsync", "fsync"});
    if (!draft_.palette.situations.empty()) events.emplace_back("reached");
    Trigger& on = fault.on = {.event = rng_.pick(events), .delay = draft_.delay()};
    if (!has_node(on)) {
      on.match = earlier.id;
      return on.delay + (on.event == "healed" ? length_of(earlier) : Nanos{0});
    }
    on.after = earlier.id;
    if (on.event == "reached") {  // Most situations come when a node catches up.
      on.match = rng_.pick(draft_.palette.situations);
      return on.delay + length_of(earlier);
    }
    on.match = on.event == "ack"     ? "change"
               : on.event == "send"  ? message_kind()
               : on.event == "fsync" ? "."
                                     : "any";
    if (on.event == "leader") return on.delay + draft_.election;
    on.count = static_cast<int>(log_uniform(1, on.match.starts_with("vote") ? 3 : 12, rng_));
    if (rng_.chance(0.4)) on.node = (rng_.chance(0.5) ? "hit:" : "not-hit:") + earlier.id;
    return on.delay + draft_.election / 2;
  }

  // Most protocols are not decoded.
  std::string message_kind() { return rng_.chance(0.5) ? "any" : rng_.pick(message_kinds()); }

  Nanos length_of(const FaultRecord& fault) const {
    if (!fault.until.event.empty()) return draft_.election;
    return fault.lasts != never ? fault.lasts : fault.planned_heal - fault.planned;
  }

  void aim(FaultRecord& fault, const FaultRecord* earlier) {
    const auto takes = [&](const std::string& target) { return takes_target(fault, target); };
    if (!takes("n1")) return;
    if (has_node(fault.on) && rng_.chance(tuning::hits_trigger)) {
      fault.target = trigger_node;
    } else if (earlier != nullptr && rng_.chance(tuning::hits_same)) {
      fault.target = "hit:" + earlier->id;
    } else if (takes("all") && rng_.chance(tuning::hits_many)) {
      fault.target = rng_.chance(0.5) ? "all" : "majority";
    }
    if (is_one_node(fault.target) && takes("n1->others") && rng_.chance(tuning::one_way))
      fault.target = rng_.chance(0.5) ? fault.target + "->others" : "others->" + fault.target;
  }

  // Sets what may end `fault`, and returns how long it lasts at most.
  Nanos draw_end(FaultRecord& fault, const FaultRecord* earlier) {
    if (!rng_.chance(tuning::ends_at_event))
      return rng_.chance(tuning::outlasts_election) ? draft_.between(1, tuning::longest_fault)
                                                    : draft_.between(tuning::shortest_fault, 1);
    if (earlier != nullptr && fault.on.event != "healed" && rng_.chance(0.4))
      fault.until = {.event = "healed", .match = earlier->id};
    else if (draft_.palette.has_leader && rng_.chance(0.3))
      fault.until = {.event = "leader", .match = "any"};
    else if (rng_.chance(0.5))
      fault.until = {.event = "ack", .match = "change", .node = "not-hit:" + fault.id, .count = 3};
    else  // Only the leader knows yet that this write is committed.
      fault.until = {
          .event = "ack", .match = "change", .count = static_cast<int>(log_uniform(2, 12, rng_))};
    fault.until.delay = draft_.delay();
    return draft_.elections(tuning::longest_fault - 1);
  }

  Draft& draft_;
  Rng& rng_;
};

}  // namespace

Nanos draw_chain(Draft& draft) { return ChainDraw(draft).draw(); }

}  // namespace clew::explore
