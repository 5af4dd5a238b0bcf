#include "nemesis/rounds/draft.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "harness/fault_effects.h"
#include "harness/fault_uses.h"
#include "nemesis/parameters.h"
#include "nemesis/rounds/tuning.h"
#include "nemesis/schedule/fault_deck.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/targets.h"

namespace clew::rounds {
namespace {

double nodes_in(const std::string& target, const std::vector<FaultRecord>& round, double all) {
  if (const auto hit = parse_hit_target(target)) {
    const auto step = std::ranges::find(round, hit->id, &FaultRecord::id);
    const double count = step == round.end() ? 1 : nodes_in(step->target, round, all);
    return hit->others ? all - count : count;
  }
  return target == "all" ? all : target == "majority" ? (all + 1) / 2 : 1;
}

}  // namespace

double server_starts(const std::vector<FaultRecord>& round, std::size_t nodes) {
  constexpr double in_a_storm = 4;
  double starts = 0;
  for (const FaultRecord& step : round)
    if (const FaultEffects effects = effects_of(step);
        (effects.restarts_servers || effects.may_crash_server) && !uses_of(step).rarely_restarts)
      starts += nodes_in(step.target, round, static_cast<double>(nodes)) *
                (effects.intermittent ? in_a_storm : 1);
  return starts;
}

double cost_of(const Round& round, double elections, std::size_t nodes, bool has_costly_starts) {
  const auto floods =
      std::ranges::count_if(round, [](const auto& it) { return effects_of(it).floods; });
  return elections + tuning::cost_of_flood * static_cast<double>(floods) +
         (has_costly_starts ? tuning::cost_of_costly_start : tuning::cost_of_start) *
             server_starts(round, nodes);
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

bool takes_target(const FaultRecord& fault, const std::string& target) {
  return is_target(make_fault(fault)->targets(), target, {});
}

void allow_other_faults(FaultRecord& step) {
  if (Parameters own = uses_of(step).beside_faults; !own.empty()) step.parameters = std::move(own);
}

Nanos Draft::moment() const { return between(tuning::shortest_moment, tuning::longest_moment); }

Nanos Draft::delay() const { return rng.chance(0.5) ? Nanos{0} : moment(); }

std::string Draft::next_id(const std::string& step) {
  return round() + "/" + step + "-" + std::to_string(++ids);
}

// Two replacements at once can leave a correct cluster without a quorum for good.
FaultSpec Draft::any_fault() {
  const auto is_change = [](const FaultSpec& it) {
    return effects_of({.fault = it.fault, .kind = it.kind}).changes_membership;
  };
  std::vector<FaultSpec> specs(few.begin(), few.end());
  if (changes_members) std::erase_if(specs, is_change);
  if (specs.empty()) specs = available.kinds();
  if (changes_members && !std::ranges::all_of(specs, is_change)) std::erase_if(specs, is_change);
  const FaultSpec spec = rng.pick(specs);
  changes_members = changes_members || is_change(spec);
  return spec;
}

FaultRecord Draft::deal(const FaultSpec& spec, std::string_view without_parameter) {
  FaultRecord fault{.id = next_id(spec.fault), .fault = spec.fault, .planned_heal = never};
  FaultDeck deck(spec.fault, {spec}, rng.next());
  deck.deal(fault);
  if (deck.turn() > Nanos{0}) fault.lasts = deck.turn();
  for (const FaultUses::Variation& it : uses_of(fault).variations)
    if (parameter_of(fault, it.parameter).empty() && rng.chance(it.chance))
      fault.parameters.emplace_back(it.parameter, it.value);
  std::erase_if(fault.parameters, [&](const auto& it) { return it.first == without_parameter; });
  std::ranges::sort(fault.parameters);
  return fault;
}

std::string Draft::add(FaultRecord fault, Nanos latest) {
  if (fault.on.event.empty())
    fault.planned_heal = fault.planned + std::exchange(fault.lasts, never);
  else
    fault.latest = latest;
  return steps.emplace_back(std::move(fault)).id;
}

std::string Draft::add_mark(const std::string& target, const Trigger& on, Nanos latest) {
  return add({.id = next_id("mark"),
              .fault = "mark",
              .target = target,
              .planned_heal = never,
              .on = on,
              .lasts = std::chrono::milliseconds(1)},
             latest);
}

std::string Draft::add_crash(const std::string& target, const Trigger& on, Nanos latest) {
  FaultRecord crash = deal(rng.pick(available.crashing), "storm");
  crash.target = target;
  crash.on = on;
  crash.lasts = elections(tuning::shortest_fault);
  return add(std::move(crash), latest);
}

std::string Draft::add_upkeep(const std::string& target, const Trigger& on, Nanos latest) {
  std::vector<FaultSpec> specs = available.upkeep;
  if (available.may_transfer()) specs.push_back({.fault = "membership", .kind = "transfer"});
  if (specs.empty()) return {};
  FaultRecord step = deal(rng.pick(specs));
  step.lasts = between(tuning::longest_moment, 1);
  step.parameters = {
      {"every", milliseconds_text(std::max<Nanos>(step.lasts / 4, std::chrono::milliseconds(10)))}};
  allow_other_faults(step);
  step.target = target;
  step.on = on;
  return add(std::move(step), latest);
}

Trigger Draft::file_operation(const std::string& node, const std::string& after) const {
  return {.event = trigger_event::file,
          .match = rng.chance(0.75) ? "rare" : ".",
          .node = node,
          .after = after,
          .count = static_cast<int>(log_uniform(1, 24, rng))};
}

}  // namespace clew::rounds
