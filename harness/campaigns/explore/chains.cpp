#include "harness/campaigns/explore/chains.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "harness/campaigns/explore/tuning.h"
#include "harness/round_step.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "nemesis/planner/adaptation.h"
#include "nemesis/planner/scenario_profile.h"
#include "nemesis/schedule/fault_deck.h"
#include "nemesis/schedule/optional_steps.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/scenarios.h"
#include "nemesis/targets.h"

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

bool is_crash(const FaultRecord& fault) {
  const FaultEffects effects = effects_of(fault);
  return effects.stops_nodes && effects.restarts_servers && !effects.changes_membership;
}

class ChainDraw {
 public:
  ChainDraw(const Palette& palette, Nanos election, std::uint64_t seed)
      : palette_(palette), election_(election), rng_(Rng::stream(seed, "chains")) {
    choose_faults();
    if (faults_.empty() || rng_.chance(tuning::with_scenarios)) choose_scenarios();
  }

  std::vector<FaultRecord> draw(std::vector<FaultRecord> kept, Nanos start, Nanos length) {
    schedule_ = std::move(kept);
    for (const FaultRecord& fault : schedule_) chain_ = std::max(chain_, chain_of(fault));
    in_rounds_ = schedule_.empty() ? scenarios_.empty() && rng_.chance(tuning::in_rounds)
                                   : !round_of(schedule_.front()).empty();
    if (in_rounds_) length = in_elections(1 - tuning::spare_for_rounds, length);
    // A round would wait for a fault that lasts the whole run.
    const bool has_background = schedule_.empty() && !in_rounds_;
    const Nanos last_start = length - elections(tuning::tail + 1);
    do {
      ++chain_;
      const bool is_scenario =
          faults_.empty() || (!scenarios_.empty() && rng_.chance(tuning::scenario));
      start = (is_scenario ? add_scenario(start) : add_chain(start)) +
              between(tuning::shortest_gap, tuning::longest_gap);
    } while (start < last_start);
    restart_crashed_nodes(length - elections(tuning::tail));
    if (has_background && palette_.may_pause_clients && rng_.chance(tuning::some_clients_only))
      pause_some_clients(last_start);
    if (has_background && rng_.chance(tuning::slow_network))
      slow_down("packet", "delay", {"delay", "jitter"}, last_start);
    if (has_background && rng_.chance(tuning::slow_disks))
      slow_down("disk", "slow-fsync", {"by"}, last_start);
    if (!palette_.has_leader) aim_at_no_leader(schedule_, {});
    return std::move(schedule_);
  }

 private:
  Nanos elections(double count) const { return in_elections(count, election_); }
  Nanos between(double low, double high) { return elections(log_uniform(low, high, rng_)); }
  Nanos delay() {
    return rng_.chance(tuning::at_once) ? Nanos{0}
                                        : between(tuning::shortest_delay, tuning::longest_delay);
  }

  // "kill#3b", or in a round "chain#3/kill-b".
  std::string id_of(const std::string& name, std::size_t place) const {
    const std::string number = "#" + std::to_string(chain_);
    return (in_rounds_ ? "chain" + number + "/" + name + "-" : name + number) +
           static_cast<char>('a' + place);
  }

  void choose_faults() {
    std::vector<const Palette::Faults*> urn;
    for (const Palette::Faults& each : palette_.faults)
      urn.insert(urn.end(), static_cast<std::size_t>(each.weight), &each);
    if (urn.empty()) return;
    for (auto left = rng_.between(tuning::fewest_kinds, tuning::most_kinds); left > 0; --left)
      faults_.push_back(rng_.pick(urn));
  }

  void choose_scenarios() {
    const bool may_flood = faults_.empty();  // A flood takes seconds of real time.
    for (const Palette::Scenario& each : palette_.scenarios)
      if (may_flood || !each.floods) scenarios_.push_back(each.name);
  }

  // These two return about when it is over.

  Nanos add_scenario(Nanos start) {
    const std::string& name = rng_.pick(scenarios_);
    std::vector<FaultRecord> steps = scenario_at(name, name + "#" + std::to_string(chain_), start);
    omit_steps(steps, palette_.omitted_steps);
    constexpr std::chrono::duration<double> written_for{0.4};  // The election time of the files.
    for (FaultRecord& step : steps) {
      scale_times(step, start, std::max(1.0, election_ / written_for));
      step.on.delay = in_elections(2 * rng_.unit(), step.on.delay);
      // With a slash they would be a round, which no other fault may overlap.
      for (std::string* id : {&step.id, &step.target, &step.on.node, &step.on.after,
                              &step.until.node, &step.until.after})
        *id = replace_all(*id, "/", "-");
      for (Trigger* trigger : {&step.on, &step.until})
        if (!has_node(*trigger)) trigger->match = replace_all(trigger->match, "/", "-");
      schedule_.push_back(std::move(step));
    }
    const ScenarioProfile profile = scenario_profile(name);
    return start + elections(1 + profile.length_in_elections() + profile.restarts / 2.0);
  }

  Nanos add_chain(Nanos start) {
    Nanos begins = start, end = start;
    const std::size_t first = schedule_.size();
    const auto size = static_cast<std::size_t>(rng_.between(1, tuning::longest_chain));
    for (std::size_t place = 0; place < size; ++place) {
      const FaultSpec& spec = rng_.pick(rng_.pick(faults_)->specs);
      FaultRecord fault{.id = id_of(spec.fault, place), .fault = spec.fault, .planned = start};
      FaultDeck deck(spec.fault, {spec}, rng_.next());
      deck.deal(fault);
      const FaultRecord* earlier =
          place == 0 ? nullptr : &schedule_[first + (rng_.chance(0.7) ? place - 1 : 0)];
      if (earlier != nullptr) begins += follow(fault, *earlier);
      const bool deposes = hunts_leaders_ && place == 0 && spec.target.empty() &&
                           contains(make_fault(fault)->targets(), "leader");
      if (deposes) fault.target = "leader";
      if (spec.target.empty()) aim(fault, earlier);
      vary(fault);
      const Nanos lasts = deck.turn() > Nanos{0} ? deck.turn() : draw_end(fault, earlier, deposes);
      fault.planned_heal = earlier == nullptr ? start + lasts : never;
      if (earlier != nullptr) {
        fault.lasts = lasts;
        fault.latest = begins + elections(tuning::longest_wait);
      }
      end = std::max(end, begins + (fault.until.event.empty() ? lasts : election_));
      schedule_.push_back(std::move(fault));
    }
    const FaultRecord& subject = schedule_[first + static_cast<std::size_t>(rng_.between(
                                                       0, static_cast<std::int64_t>(size) - 1))];
    if (palette_.proofs.empty() || !is_one_node(subject.target) || !rng_.chance(tuning::with_proof))
      return end;
    add_proof(subject.id, start, end);
    return end + election_;
  }

  void add_proof(const std::string& after, Nanos start, Nanos end) {
    FaultRecord proof = rng_.pick(palette_.proofs);
    proof.id = id_of(proof.id, tuning::longest_chain);
    for (std::string* node : {&proof.target, &proof.until.node})
      if (*node == palette_.nodes.front()) *node = "hit:" + after;
    proof.on = {.event = "healed", .match = after, .delay = delay()};
    proof.planned = start;
    proof.latest = end + elections(tuning::longest_wait);
    proof.lasts = elections(tuning::longest_fault);
    schedule_.push_back(std::move(proof));
  }

  // Sets what `fault` waits for, and returns about how long that takes.
  Nanos follow(FaultRecord& fault, const FaultRecord& earlier) {
    Names events{"applied", "applied", "applied", "healed", "healed", "send", "send", "ack"};
    if (palette_.has_leader) events.insert(events.end(), {"leader", "leader"});
    if (effects_of(fault).stops_nodes) events.insert(events.end(), {"fsync", "fsync"});
    if (!palette_.situations.empty()) events.emplace_back("reached");
    Trigger& on = fault.on = {.event = rng_.pick(events), .delay = delay()};
    if (!has_node(on)) {
      on.match = earlier.id;
      return on.delay + (on.event == "healed" ? length_of(earlier) : Nanos{0});
    }
    on.after = earlier.id;
    if (on.event == "reached") {  // Most situations come when a node catches up.
      on.match = rng_.pick(palette_.situations);
      return on.delay + length_of(earlier);
    }
    on.match = on.event == "ack"     ? "change"
               : on.event == "send"  ? rng_.pick(message_kinds())
               : on.event == "fsync" ? "."
                                     : "any";
    if (on.event == "leader") return on.delay + election_;
    on.count = static_cast<int>(log_uniform(1, on.match.starts_with("vote") ? 3 : 12, rng_));
    if (rng_.chance(0.4)) on.node = (rng_.chance(0.5) ? "hit:" : "not-hit:") + earlier.id;
    return on.delay + election_ / 2;
  }

  Nanos length_of(const FaultRecord& fault) const {
    if (!fault.until.event.empty()) return election_;
    return fault.lasts != never ? fault.lasts : fault.planned_heal - fault.planned;
  }

  void aim(FaultRecord& fault, const FaultRecord* earlier) {
    const Names targets = make_fault(fault)->targets();
    const auto takes = [&](const std::string& target) { return is_target(targets, target, {}); };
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

  void vary(FaultRecord& fault) {
    for (const tuning::Variation& it : tuning::variations)
      if (it.fault == fault.fault && parameter_of(fault, it.parameter).empty() &&
          rng_.chance(it.chance))
        fault.parameters.emplace_back(it.parameter, it.value);
    std::ranges::sort(fault.parameters);
  }

  // Sets what may end `fault`, and returns how long it lasts at most.
  Nanos draw_end(FaultRecord& fault, const FaultRecord* earlier, bool deposes) {
    if (!deposes && !rng_.chance(tuning::ends_at_event))
      return rng_.chance(tuning::outlasts_election) ? between(1, tuning::longest_fault)
                                                    : between(tuning::shortest_fault, 1);
    if (earlier != nullptr && fault.on.event != "healed" && rng_.chance(0.4))
      fault.until = {.event = "healed", .match = earlier->id};
    else if (palette_.has_leader && rng_.chance(0.5))
      fault.until = {.event = "leader", .match = "any"};
    else
      fault.until = {.event = "ack", .match = "change", .node = "not-hit:" + fault.id, .count = 3};
    fault.until.delay = delay();
    return elections(tuning::longest_fault);
  }

  // Damage often shows only after a node has recovered, written and restarted.
  void restart_crashed_nodes(Nanos time) {
    std::vector<FaultRecord> crashes;
    std::ranges::copy_if(schedule_, std::back_inserter(crashes), is_crash);
    rng_.shuffle(crashes);
    crashes.resize(std::min(crashes.size(), tuning::second_restarts));
    for (const FaultRecord& crash : crashes) {
      const Nanos lasts = elections(tuning::shortest_fault);
      schedule_.push_back({.id = "restart#" + std::to_string(++chain_),
                           .fault = "kill",
                           .target = "hit:" + crash.id,
                           .planned = time,
                           .planned_heal = time + lasts});
      time += 2 * lasts;
    }
  }

  void slow_down(const std::string& fault, const std::string& kind, const Names& parameters,
                 Nanos until) {
    const auto has_it = [&](const Palette::Faults& each) {
      return std::ranges::any_of(each.specs, [&](const FaultSpec& it) {
        return it.fault == fault && it.kind == kind && it.target.empty();
      });
    };
    if (std::ranges::none_of(palette_.faults, has_it)) return;
    const auto by = std::chrono::ceil<std::chrono::milliseconds>(
        between(tuning::least_slowness, tuning::most_slowness));
    FaultRecord slow{.id = "slow#" + std::to_string(++chain_),
                     .fault = fault,
                     .kind = kind,
                     .target = "all",
                     .planned_heal = std::max(until, election_)};
    for (const std::string& name : parameters)
      slow.parameters.emplace_back(name, std::to_string(by.count()) + "ms");
    schedule_.push_back(std::move(slow));
  }

  // A node without clients forwards no request, which would wake or cure it.
  void pause_some_clients(Nanos until) {
    Names nodes = palette_.nodes;
    rng_.shuffle(nodes);
    nodes.resize(static_cast<std::size_t>(rng_.between(1, std::ssize(nodes) - 1)));
    schedule_.push_back({.id = "idle-clients#" + std::to_string(++chain_),
                         .fault = "client-pause",
                         .target = join(nodes, "+"),
                         .planned_heal = std::max(until, election_)});
  }

  const Palette& palette_;
  const Nanos election_;
  Rng rng_;
  const bool hunts_leaders_ = palette_.has_leader && rng_.chance(tuning::hunts_leaders);
  std::vector<const Palette::Faults*> faults_{};  // Of this run, as are the next.
  Names scenarios_{};
  std::vector<FaultRecord> schedule_{};
  int chain_ = 0;
  bool in_rounds_ = false;
};

}  // namespace

std::vector<FaultRecord> draw_chains(const Palette& palette, Nanos election, Nanos length,
                                     std::uint64_t seed) {
  return ChainDraw(palette, election, seed)
      .draw({}, in_elections(tuning::lead_in, election), length);
}

std::vector<FaultRecord> redraw_chains(std::vector<FaultRecord> earlier, Nanos moment,
                                       const Palette& palette, Nanos election, Nanos length,
                                       std::uint64_t seed) {
  std::set<int> begun;
  for (const FaultRecord& fault : earlier)
    if (fault.planned < moment && !fault.id.starts_with("restart#")) begun.insert(chain_of(fault));
  std::erase_if(earlier, [&](const FaultRecord& it) { return !begun.contains(chain_of(it)); });
  return ChainDraw(palette, election, seed).draw(std::move(earlier), moment, length);
}

int chain_of(const FaultRecord& fault) {
  return static_cast<int>(std::strtol(fault.id.c_str() + (fault.id.find('#') + 1), nullptr, 10));
}

double log_uniform(double low, double high, Rng& rng) {
  return low * std::pow(high / low, rng.unit());
}

Nanos in_elections(double count, Nanos election) {
  const std::int64_t exact = std::llround(count * static_cast<double>(election.count()));
  std::int64_t unit = 1000;
  while (exact / unit >= 1000) unit *= 10;
  return Nanos(exact / unit * unit);
}

}  // namespace clew::explore
