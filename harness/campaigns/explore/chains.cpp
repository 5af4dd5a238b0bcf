#include "harness/campaigns/explore/chains.h"

#include <algorithm>
#include <cmath>

#include "harness/campaigns/explore/tuning.h"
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

  std::vector<FaultRecord> draw(Nanos length) {
    const Nanos last_start = length - elections(tuning::tail + 1);
    Nanos start = elections(tuning::lead_in);
    do {
      ++chain_;
      const bool is_scenario =
          faults_.empty() || (!scenarios_.empty() && rng_.chance(tuning::scenario));
      start = (is_scenario ? add_scenario(start) : add_chain(start)) +
              between(tuning::shortest_gap, tuning::longest_gap);
    } while (start < last_start);
    restart_crashed_nodes(length - elections(tuning::tail));
    if (palette_.may_pause_clients && rng_.chance(tuning::some_clients_only))
      pause_some_clients(last_start);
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

  void choose_faults() {
    std::vector<const Palette::Faults*> urn;
    for (const Palette::Faults& each : palette_.faults)
      urn.insert(urn.end(), static_cast<std::size_t>(each.weight), &each);
    if (urn.empty()) return;
    for (auto left = rng_.between(tuning::fewest_kinds, tuning::most_kinds); left > 0; --left)
      faults_.push_back(rng_.pick(urn));
  }

  void choose_scenarios() {
    const bool may_flood = faults_.empty() || rng_.chance(tuning::with_floods);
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
      FaultRecord fault{
          .id = spec.fault + "#" + std::to_string(chain_) + static_cast<char>('a' + place),
          .fault = spec.fault,
          .planned = start};
      FaultDeck deck(spec.fault, {spec}, rng_.next());
      deck.deal(fault);
      const FaultRecord* earlier =
          place == 0 ? nullptr : &schedule_[first + (rng_.chance(0.7) ? place - 1 : 0)];
      if (earlier != nullptr) begins += follow(fault, *earlier);
      if (spec.target.empty()) aim(fault, earlier);
      vary(fault);
      const Nanos lasts = deck.turn() > Nanos{0} ? deck.turn() : draw_end(fault, earlier);
      fault.planned_heal = earlier == nullptr ? start + lasts : never;
      if (earlier != nullptr) {
        fault.lasts = lasts;
        fault.latest = begins + elections(tuning::longest_wait);
      }
      end = std::max(end, begins + (fault.until.event.empty() ? lasts : election_));
      schedule_.push_back(std::move(fault));
    }
    return end;
  }

  // Sets what `fault` waits for, and returns about how long that takes.
  Nanos follow(FaultRecord& fault, const FaultRecord& earlier) {
    Names events{"applied", "applied", "applied", "healed", "healed", "send", "send", "ack"};
    if (palette_.has_leader) events.insert(events.end(), {"leader", "leader"});
    if (effects_of(fault).stops_nodes) events.insert(events.end(), {"fsync", "fsync"});
    Trigger& on = fault.on = {.event = rng_.pick(events), .delay = delay()};
    if (!has_node(on)) {
      on.match = earlier.id;
      return on.delay + (on.event == "healed" ? length_of(earlier) : Nanos{0});
    }
    on.after = earlier.id;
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
    const bool is_one =
        std::ranges::count(Names{trigger_node, "leader", "follower", "one"}, fault.target) > 0;
    if (is_one && takes("n1->others") && rng_.chance(tuning::one_way))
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
  Nanos draw_end(FaultRecord& fault, const FaultRecord* earlier) {
    if (!rng_.chance(tuning::ends_at_event))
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
  std::vector<const Palette::Faults*> faults_{};  // Of this run, as are the next.
  Names scenarios_{};
  std::vector<FaultRecord> schedule_{};
  int chain_ = 0;
};

}  // namespace

std::vector<FaultRecord> draw_chains(const Palette& palette, Nanos election, Nanos length,
                                     std::uint64_t seed) {
  return ChainDraw(palette, election, seed).draw(length);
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
