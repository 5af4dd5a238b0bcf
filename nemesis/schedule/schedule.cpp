#include "nemesis/schedule/schedule.h"

#include <algorithm>
#include <map>

#include "harness/error.h"
#include "harness/nemesis.h"
#include "harness/rng.h"
#include "harness/roles.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "nemesis/rounds/round_kind.h"
#include "nemesis/schedule/fault_deck.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/scenarios.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

constexpr Nanos shortest_interval = std::chrono::milliseconds(100);
constexpr Nanos first_fault_after = std::chrono::milliseconds(1500);  // At most.
constexpr double quiet_share = 0.15;                                  // Of the run, at its end.
// In intervals. Two faults fit for sure into first_gap + 2 * longest + most_between.
constexpr double first_gap = 0.2;
constexpr double shortest = 0.3;
constexpr double longest = 0.7;
constexpr double least_between = 0.2;
constexpr double most_between = 0.8;

// Of faults that come one right after the other. Healed, the cluster finds a leader again.
constexpr Nanos between_turns = std::chrono::milliseconds(1000);

// How many classes of all are in force at a time, about. With more of them a cluster
// hardly ever has a quorum, and nothing that needs one is tested.
constexpr double at_a_time = 2.5;

using Names = std::vector<std::string>;

std::unique_ptr<Fault> fault_named(const std::string& name) try {
  return make_fault({.fault = name});
} catch (const UsageError& e) { throw UsageError("--nemesis: " + std::string(e.what())); }

// "kill:leader", "packet:delay", "packet:delay:leader->others"
FaultSpec parse_part(const std::string& part, std::span<const std::string> nodes) {
  const std::size_t colon = part.find(':');
  FaultSpec spec{.fault = part.substr(0, colon)};
  if (spec.fault == scenario_class) {
    if (colon == std::string::npos) return spec;
    spec.kind = part.substr(colon + 1);
    Names known = scenario_names();
    for (const rounds::RoundKind& source : rounds::generated_rounds()) known.push_back(source.name);
    std::ranges::copy(experiment_names(), std::back_inserter(known));
    if (!contains(known, spec.kind))
      throw UsageError("--nemesis: " + unknown_name("scenario", spec.kind, known));
    return spec;
  }
  const auto fault = fault_named(spec.fault);
  const Names kinds = fault->kinds();
  const Names targets = fault->targets();
  if (colon == std::string::npos) return spec;
  for (const std::string& word : split_by(part.substr(colon + 1), ":")) {
    if (spec.kind.empty() && contains(kinds, word)) {
      spec.kind = word;
    } else if (spec.target.empty() && is_target(targets, word, nodes)) {
      spec.target = word;
    } else {
      Names known = targets;
      if (contains(targets, "one")) known.insert(known.end(), nodes.begin(), nodes.end());
      known.insert(known.begin(), kinds.begin(), kinds.end());
      throw UsageError(
          "--nemesis: " +
          unknown_name((kinds.empty() ? "target of " : "kind or target of ") + spec.fault, word,
                       known));
    }
  }
  return spec;
}

// To the millisecond: a schedule is also read by people.
Nanos times(Nanos interval, double factor) {
  return std::chrono::round<std::chrono::milliseconds>(
      std::chrono::duration<double, std::nano>(static_cast<double>(interval.count()) * factor));
}

Nanos between(Nanos interval, double low, double high, Rng& rng) {
  return times(interval, low + (high - low) * rng.unit());
}

// How fast the faults of one class follow each other.
struct Pace {
  Nanos interval{};
  double stretch = 1;  // Of the time between them.
};

Pace pace_of_all(Nanos interval, std::size_t classes) {
  const auto many = static_cast<double>(classes);
  return {.interval = times(interval, std::clamp(many / 3, 1.0, 2.0)),
          .stretch = std::max(1.0, many / at_a_time - 1)};
}

// The timeline of one class.
void draw_class(std::vector<FaultRecord>& schedule, const std::string& fault_class,
                const std::vector<FaultSpec>& asked, std::uint64_t seed, Nanos time_limit,
                const Pace& pace) {
  Rng rng = Rng::stream(seed, "schedule " + fault_class);
  FaultDeck deck(fault_class, asked, seed);
  const Nanos last_heal = times(time_limit, 1 - quiet_share);
  const Nanos start = std::min(first_fault_after, times(time_limit, 0.1));
  const Nanos interval = std::min(
      pace.interval,
      times(last_heal - start, 1 / (2 * longest + pace.stretch * (first_gap + most_between))));
  if (interval <= Nanos{0}) return;
  const Nanos turn = deck.turn();
  Nanos at =
      start + (turn > Nanos{0} ? Nanos{0} : between(interval, 0, pace.stretch * first_gap, rng));
  for (int number = 1;; ++number) {
    const Nanos lasts = turn > Nanos{0} ? turn : between(interval, shortest, longest, rng);
    if (at + lasts > last_heal) return;
    FaultRecord entry{.id = fault_class + "#" + std::to_string(number),
                      .fault = fault_class,
                      .planned = at,
                      .planned_heal = at + lasts};
    deck.deal(entry);
    schedule.push_back(std::move(entry));
    at += lasts + (turn > Nanos{0} ? between_turns
                                   : between(interval, pace.stretch * least_between,
                                             pace.stretch * most_between, rng));
  }
}

// "kill:n1,kill:n2" take turns.
std::map<std::string, std::vector<FaultSpec>> by_class(const std::vector<FaultSpec>& specs) {
  std::map<std::string, std::vector<FaultSpec>> classes;
  for (const FaultSpec& spec : specs)
    if (spec.fault != scenario_class) classes[spec.fault].push_back(spec);
  return classes;
}

// Which classes of a swarm this run has: each or not, at least one.
void thin_out(std::map<std::string, std::vector<FaultSpec>>& classes, std::uint64_t seed) {
  Rng rng = Rng::stream(seed, "swarm");
  Names of_swarm, left_out;
  for (const auto& [fault, asked] : classes)
    if (asked.front().swarm) of_swarm.push_back(fault);
  for (const std::string& fault : of_swarm)
    if (rng.chance(0.5)) left_out.push_back(fault);
  if (!of_swarm.empty() && left_out.size() == of_swarm.size()) {
    const std::string& kept = rng.pick(of_swarm);
    std::erase(left_out, kept);
  }
  for (const std::string& fault : left_out) classes.erase(fault);
}

bool has_asked_target(const FaultRecord& entry, const std::vector<FaultSpec>& specs) {
  return round_of(entry).empty() && std::ranges::any_of(specs, [&](const FaultSpec& spec) {
           return spec.fault == entry.fault && spec.target == entry.target;
         });
}

std::vector<FaultRecord> in_order(std::vector<FaultRecord> schedule) {
  std::stable_sort(
      schedule.begin(), schedule.end(),
      [](const FaultRecord& a, const FaultRecord& b) { return a.planned < b.planned; });
  return schedule;
}

}  // namespace

std::vector<FaultSpec> parse_nemesis(const std::string& text, std::span<const std::string> nodes) {
  std::vector<FaultSpec> specs;
  if (text.empty() || text == "none") return specs;
  if (text == "all" || text == "swarm") {
    for (const auto& [name, entry] : FaultRegistry::instance().entries())
      if (fault_named(std::string(name))->in_all())
        specs.push_back({.fault = std::string(name), .of_all = true, .swarm = text == "swarm"});
    return specs;
  }
  for (const std::string& part : split_by(text, ",")) {
    if (part.empty())
      throw UsageError("--nemesis: '" + text +
                       "' has an empty part; write partition,kill:leader,pause");
    specs.push_back(parse_part(part, nodes));
  }
  return specs;
}

std::vector<FaultRecord> draw_schedule(const std::vector<FaultSpec>& specs, std::uint64_t seed,
                                       Nanos time_limit, Nanos interval) {
  if (interval < shortest_interval)
    throw UsageError("--nemesis-interval: must be 100ms or more, not " + format_duration(interval));
  std::map<std::string, std::vector<FaultSpec>> classes = by_class(specs);
  thin_out(classes, seed);
  std::vector<FaultRecord> schedule;
  const bool of_all = !classes.empty() && classes.begin()->second.front().of_all;
  const Pace pace = of_all ? pace_of_all(interval, classes.size()) : Pace{.interval = interval};
  for (const auto& [fault_class, asked] : classes)
    draw_class(schedule, fault_class, asked, seed, time_limit, pace);
  return in_order(std::move(schedule));
}

std::vector<FaultRecord> draw_overlapping(const std::vector<FaultSpec>& specs, std::uint64_t seed,
                                          Nanos time_limit) {
  constexpr std::size_t most_at_once = 3;
  constexpr Nanos second = std::chrono::seconds(1);
  Rng rng = Rng::stream(seed, "rounds");
  Names classes;
  std::map<std::string, FaultDeck> decks;
  for (const auto& [fault, asked] : by_class(specs)) {
    classes.push_back(fault);
    decks.emplace(fault, FaultDeck(fault, asked, seed));
  }
  std::map<std::string, int> counts;
  std::vector<FaultRecord> schedule;
  for (Nanos start = first_fault_after, end{};
       !classes.empty() &&
       (start < times(time_limit, 1 - quiet_share) || counts.size() < classes.size());
       start = end + second) {
    rng.shuffle(classes);
    const std::size_t many = 1 + rng.below(std::min(most_at_once, classes.size()));
    for (std::size_t i = 0; i < many; ++i) {
      const Nanos at = start + (i == 0 ? Nanos{0} : between(second, 0, 0.8, rng));
      FaultRecord& entry = schedule.emplace_back(
          FaultRecord{.id = classes[i] + "#" + std::to_string(++counts[classes[i]]),
                      .fault = classes[i],
                      .planned = at,
                      .planned_heal = at + between(second, 0.8, 2.5, rng)});
      decks.at(entry.fault).deal(entry);
      end = std::max(end, entry.planned_heal);
    }
  }
  return in_order(std::move(schedule));
}

void aim_at_no_leader(std::vector<FaultRecord>& schedule, const std::vector<FaultSpec>& specs) {
  for (FaultRecord& entry : schedule) {
    if (has_asked_target(entry, specs) || parse_hit_target(entry.target)) continue;
    for (const std::string_view word : {"leader", "follower"})
      for (std::size_t at = 0; (at = entry.target.find(word)) != std::string::npos;)
        entry.target.replace(at, word.size(), "one");
  }
}

void aim_at_roles(std::vector<FaultRecord>& schedule, const std::vector<FaultSpec>& specs,
                  const std::vector<NodeRole>& roles) {
  const NodeRole* leading = leading_role(roles);
  Names leaders{"leader"}, cuts;
  for (const NodeRole& role : roles) {
    if (&role == leading || role.is_sidecar) continue;
    if (role.has_leader) leaders.push_back("leader@" + role.name);
    cuts.push_back("all@" + leading->name + "<->all@" + role.name);
  }
  if (cuts.empty()) return;
  std::size_t next_leader = 0, next_cut = 0;
  for (FaultRecord& entry : schedule) {
    if (has_asked_target(entry, specs) || !round_of(entry).empty()) continue;
    const Names targets = make_fault(entry)->targets();
    if (entry.target == "leader" && is_target(targets, leaders.back(), {}))
      entry.target = leaders[next_leader++ % leaders.size()];
    else if (entry.target != "leader" && contains(targets, "links") && next_cut++ % 2 == 0)
      entry.target = cuts[next_cut / 2 % cuts.size()];
  }
}

}  // namespace clew
