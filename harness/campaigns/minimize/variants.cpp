#include "harness/campaigns/minimize/variants.h"

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <utility>

#include "harness/util/text.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

// "n1+n2", or "n1+n2->n3" of a fault that was aimed at links.
std::string named_target(const FaultRecord& played) {
  const Value* links = played.hit.find("links");
  TargetParts target(played.target);
  target.from = nodes_hit(played.hit);
  if (target.to.empty()) return target.text();
  if (links == nullptr || !links->is_list()) return {};
  std::set<std::string> receivers;
  for (const Value& link : links->as_list())
    if (const TargetParts ends(link.as_text()); std::ranges::count(target.from, ends.from[0]) > 0)
      receivers.insert(ends.to.begin(), ends.to.end());
  target.to.assign(receivers.begin(), receivers.end());
  return receivers.empty() ? "" : target.text();
}

bool is_drawn_target(const std::string& target) {
  return std::ranges::any_of(
      std::array{"one", "follower", "minority", "majority", "halves", "one-way", "majority-ring"},
      [&](const char* word) { return TargetParts(target).has(word); });
}

// Names are right only under the same leader, so that node is elected first.
std::optional<Episodes> aimed_by_name(Episodes episodes, const FailedPlan& failure,
                                      Nanos election) {
  bool needs_names = false;
  for (Episode& episode : episodes)
    for (FaultRecord& fault : episode.faults) {
      if (parse_hit_target(fault.target)) continue;
      needs_names |= are_nodes(fault.target, {});
      const std::string named = named_target(*failure.applied(fault.id));
      if (!is_drawn_target(fault.target) || !is_target(make_fault(fault)->targets(), named, {}))
        continue;
      fault.target = named;
      needs_names = true;
    }
  if (!needs_names) return std::nullopt;
  const FaultRecord& first = *failure.applied(episodes.front().faults.front().id);
  if (!first.leader.empty() && !is_lead_in(episodes.front()))
    episodes.insert(episodes.begin(), electing(first.leader, first.group, 3 * election));
  return episodes;
}

// The last election between the two times, as a trigger for the second.
std::optional<Trigger> election_before(Nanos time, const FaultRecord& since,
                                       const FailedPlan& failure) {
  Trigger trigger{.event = "leader", .match = "any", .after = since.id, .count = 0};
  std::set<std::pair<std::string, std::int64_t>> seen;
  for (const LeaderSpan& span : failure.leaders) {
    if (span.group != since.group) continue;
    const bool is_new = seen.emplace(span.node, span.term).second;
    if (!is_new || span.from <= since.applied || span.from > time) continue;
    ++trigger.count;
    trigger.delay = std::chrono::floor<std::chrono::microseconds>(time - span.from);
  }
  return trigger.count == 0 || time == never ? std::nullopt : std::optional(trigger);
}

// Election timeouts are random, so the clock seldom meets the same moment of a new term twice.
std::optional<Episodes> timed_by_elections(Episodes episodes, const FailedPlan& failure,
                                           Nanos election) {
  bool has_changed = false;
  for (Episode& episode : episodes) {
    const FaultRecord opening = std::ranges::min(episode.faults, {}, &FaultRecord::applied);
    for (FaultRecord& fault : episode.faults) {
      const FaultRecord& played = *failure.applied(fault.id);
      if (const auto until = election_before(played.healing, played, failure);
          until && fault.until.event.empty()) {
        fault.until = *until;
        (fault.on.event.empty() ? fault.planned_heal : fault.lasts) += 2 * election;
        has_changed = true;
      }
      const auto on = election_before(played.applied, opening, failure);
      if (!on || !fault.on.event.empty()) continue;
      fault.on = *on;
      if (fault.planned_heal != never)
        fault.lasts = std::exchange(fault.planned_heal, never) - fault.planned;
      fault.latest = std::exchange(fault.planned, Nanos{0}) + 2 * election;
      has_changed = true;
    }
  }
  return has_changed ? std::optional(episodes) : std::nullopt;
}

}  // namespace

std::vector<PlanVariant> tightened_variants(const FailedPlan& failure, Nanos election) {
  std::vector<PlanVariant> variants;
  const Episodes episodes = episodes_of(failure);
  const std::optional<Episodes> timed = timed_by_elections(episodes, failure, election);
  for (const std::optional<Episodes>& each :
       {aimed_by_name(episodes, failure, election), timed,
        timed ? aimed_by_name(*timed, failure, election) : std::nullopt})
    if (each) variants.push_back({failure.plan, *each});
  return variants;
}

std::vector<PlanVariant> denser_variants(const PlanVariant& variant, const RunPlan& first) {
  // More could overload a correct server, and its fix would never pass.
  constexpr int highest_rate = 400, most_clients = 40;
  std::vector<PlanVariant> variants;
  const RunPlan& base = variant.base;
  if (base.number("keys") > 1) variants.emplace_back(variant).base.options["keys"] = "1";
  if (const int rate = base.number("rate"), clients = base.number("concurrency");
      rate > 0 && rate <= first.number("rate") && 3 * rate <= highest_rate) {
    auto& options = variants.emplace_back(variant).base.options;
    options["rate"] = std::to_string(3 * rate);
    if (clients > 0 && 2 * clients <= most_clients)
      options["concurrency"] = std::to_string(2 * clients);
  }
  PlanVariant sooner = variant;
  bool had_delay = false;
  for (Episode& episode : sooner.episodes)
    for (FaultRecord& fault : episode.faults)
      if (!fault.on.names_fault()) had_delay |= std::exchange(fault.on.delay, Nanos{0}) > Nanos{0};
  if (had_delay) variants.push_back(std::move(sooner));
  return variants;
}

}  // namespace clew
