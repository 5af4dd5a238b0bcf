#include "harness/campaigns/minimize/episodes.h"

#include <algorithm>
#include <map>
#include <set>

#include "harness/fault_state/round_step.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "nemesis/schedule/named_rounds.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

using IdVisitor = std::function<void(std::string& id)>;

constexpr const char* lead_in_id = "lead-in#1/elect";
constexpr Nanos between_episodes = std::chrono::milliseconds(700);  // A restart and an election.
constexpr Nanos shortest_tail = std::chrono::seconds(1);

Nanos to_microseconds(Nanos time) { return std::chrono::ceil<std::chrono::microseconds>(time); }

void visit_ids(std::string& target, const IdVisitor& visit) {
  if (auto hit = parse_hit_target(target)) {
    visit(hit->id);
    target = (hit->others ? "not-hit:" : "hit:") + hit->id;
  }
}

void visit_ids(Trigger& trigger, const IdVisitor& visit) {
  visit_ids(trigger.node, visit);
  if (!trigger.after.empty()) visit(trigger.after);
  if (trigger.names_fault()) visit(trigger.match);
}

void visit_ids(FaultRecord& fault, const IdVisitor& visit) {
  visit_ids(fault.target, visit);
  visit_ids(fault.on, visit);
  visit_ids(fault.until, visit);
}

std::vector<std::string> referred_ids(FaultRecord fault) {
  std::vector<std::string> ids;
  visit_ids(fault, [&](std::string& id) { ids.push_back(id); });
  return ids;
}

Nanos end_as_played(const FaultRecord& played) {
  return played.healed == never ? played.applied : played.healed;
}

// Rounds follow each other, even if a slow heal makes them overlap.
bool go_together(const FaultRecord& one, const FaultRecord& other) {
  if (!round_of(one).empty() && !round_of(other).empty()) return round_of(one) == round_of(other);
  return contains(referred_ids(one), other.id) || contains(referred_ids(other), one.id) ||
         (one.applied < end_as_played(other) && other.applied < end_as_played(one));
}

std::vector<std::vector<FaultRecord>> linked_groups(const std::vector<FaultRecord>& faults) {
  std::vector<std::vector<FaultRecord>> groups;
  for (const FaultRecord& fault : faults) {
    std::vector<FaultRecord> merged;
    std::erase_if(groups, [&](const std::vector<FaultRecord>& group) {
      const bool joins = std::ranges::any_of(group, std::bind_front(go_together, fault));
      if (joins) merged.insert(merged.end(), group.begin(), group.end());
      return joins;
    });
    merged.push_back(fault);
    groups.push_back(std::move(merged));
  }
  return groups;
}

// How much later than planned they were played.
Nanos lateness_of(const std::vector<FaultRecord>& faults, const FailedPlan& failure) {
  for (const FaultRecord& fault : faults)
    if (const FaultRecord* played = failure.applied(fault.id); fault.on.event.empty())
      return std::min(played->due, played->applied) - fault.planned;
  return failure.applied(faults.front().id)->planned - faults.front().planned;
}

// Another seed may elect another node, so a role is more likely to be right than a name.
std::string role_of(const FaultRecord& played) {
  const std::vector<std::string> nodes = nodes_hit(played.hit);
  if (nodes.size() != 1 || played.leader.empty()) return nodes.empty() ? "one" : join(nodes, "+");
  const std::string role = nodes.front() == played.leader ? "leader" : "follower";
  return is_target(make_fault(played)->targets(), role, {}) ? role : nodes.front();
}

void detach(FaultRecord& fault, const FaultRecord& played, Nanos episode_start,
            const std::set<std::string>& kept) {
  const auto needs_dropped = [&](auto& part) {
    bool needs = false;
    visit_ids(part, [&](std::string& id) { needs |= !kept.contains(id); });
    return needs;
  };
  Nanos lasts = fault.planned_heal == never ? fault.lasts : fault.planned_heal - fault.planned;
  if (needs_dropped(fault.until)) {
    fault.until = {};
    if (const Nanos end = std::min(played.healing, played.healed); end != never)
      lasts = to_microseconds(std::max(end - played.applied, Nanos{1}));
    if (lasts == never) lasts = shortest_tail;
  }
  if (needs_dropped(fault.target)) fault.target = role_of(played);
  if (needs_dropped(fault.on)) {
    const bool is_receiver = std::ranges::count(TargetParts(fault.target).to, trigger_node) > 0;
    fault.target = target_at(fault.target, fault.on.event == trigger_event::leader ? "leader"
                                           : is_receiver                           ? "one"
                                                         : role_of(played));
    fault.on = {};
    fault.planned = to_microseconds(std::max(played.applied - episode_start, Nanos{0}));
  }
  if (fault.on.event.empty()) {
    fault.planned_heal = lasts == never ? never : fault.planned + lasts;
    fault.lasts = fault.latest = never;
  } else {
    fault.lasts = lasts;
  }
}

void trim_to_faults(Episode& episode, const FailedPlan& failure, Nanos run_end) {
  const Nanos first = failure.plan.is_in_rounds()
                          ? start_of_round(episode.faults)
                          : std::ranges::min(episode.faults, {}, &FaultRecord::planned).planned;
  move_round(episode.faults, -first);
  episode.start += first;
  Nanos end = episode.start;
  for (const FaultRecord& fault : episode.faults) {
    const FaultRecord& played = *failure.applied(fault.id);
    end = std::max({end, played.applied, played.healed == never ? run_end : played.healed});
    if (fault.until.event.empty())  // The failure may have cut it short.
      end = std::max(end, fault.on.event.empty() ? episode.start + fault.planned_heal
                                                 : played.applied + fault.lasts);
  }
  episode.length = std::chrono::ceil<std::chrono::milliseconds>(end - episode.start);
}

}  // namespace

Episodes episodes_of(const FailedPlan& failure) {
  std::vector<FaultRecord> faults;
  for (const FaultRecord& fault : failure.plan.schedule) {
    const FaultRecord* played = failure.applied(fault.id);
    if (played == nullptr || played->applied > failure.symptom) continue;
    FaultRecord& kept = faults.emplace_back(fault);
    kept.applied = played->applied;
    kept.healed = played->healed;
  }
  Episodes episodes;
  for (const auto& group :
       failure.plan.is_in_rounds() ? named_rounds(faults) : linked_groups(faults))
    episodes.push_back({group, lateness_of(group, failure)});
  std::ranges::stable_sort(episodes, {}, [](const Episode& it) { return it.faults[0].applied; });
  return keeping(std::move(episodes), failure, [](const auto&... /*any*/) { return true; });
}

Episodes keeping(Episodes episodes, const FailedPlan& failure,
                 const std::function<bool(const FaultRecord&, std::size_t)>& stays) {
  std::set<std::string> kept;
  for (std::size_t index = 0; index < episodes.size(); ++index) {
    std::erase_if(episodes[index].faults, [&](const auto& fault) { return !stays(fault, index); });
    for (const FaultRecord& fault : episodes[index].faults) kept.insert(fault.id);
  }
  std::erase_if(episodes, [](const Episode& it) { return it.faults.empty(); });
  for (Episode& episode : episodes) {
    for (FaultRecord& fault : episode.faults)
      detach(fault, *failure.applied(fault.id), episode.start, kept);
    trim_to_faults(episode, failure, std::min(failure.symptom, failure.plan.time_limit));
  }
  return episodes;
}

Episodes repeated_episodes(const Episodes& episodes, int times, bool in_rounds) {
  if (times == 1) return episodes;
  Episodes all;
  for (int time = 0; time < times; ++time) {
    const std::size_t first = all.size();
    std::map<std::string, std::string> new_ids;
    for (const Episode& episode : episodes) {
      if (is_in_first_start(episode.faults.front())) {  // A cluster forms only once.
        for (const FaultRecord& fault : episode.faults) new_ids[fault.id] = fault.id;
        if (time == 0) all.push_back(episode);
        continue;
      }
      const std::string number = std::to_string(all.size() + 1);
      for (FaultRecord& fault : all.emplace_back(episode).faults) {
        const RoundStep step = step_of(fault);
        std::string& id = new_ids[fault.id];
        id = !step.round.empty() ? step.round + "." + std::to_string(time + 1) + "/" + step.step
             : in_rounds         ? "round#" + number + "/" + fault.id
                                 : fault.id + "." + std::to_string(time + 1);
        fault.id = id;
      }
    }
    for (std::size_t index = first; index < all.size(); ++index)
      for (FaultRecord& fault : all[index].faults)
        visit_ids(fault, [&](std::string& id) { id = new_ids.at(id); });
  }
  return all;
}

Episode electing(const std::string& node, const std::string& group, Nanos length) {
  length = std::chrono::ceil<std::chrono::milliseconds>(length);
  return {.faults = {{.id = lead_in_id,
                      .fault = "elect",
                      .target = node,
                      .planned_heal = length,
                      .group = group}},
          .length = length};
}

bool is_lead_in(const Episode& episode) { return episode.faults.front().id == lead_in_id; }

RunPlan with_episodes(RunPlan plan, const Episodes& episodes) {
  plan.schedule.clear();
  Nanos start = plan.margin;
  for (const Episode& episode : episodes) {
    std::vector<FaultRecord> faults = episode.faults;
    move_round(faults, start);
    plan.schedule.insert(plan.schedule.end(), faults.begin(), faults.end());
    start += episode.length + between_episodes;
  }
  const Nanos end = start + std::max(plan.margin, shortest_tail);
  // In rounds the load ends with the last one, so only a cluster that is stuck takes this long.
  plan.time_limit =
      plan.is_in_rounds() && !episodes.empty() ? std::max(plan.time_limit, 3 * end) : end;
  return plan;
}

}  // namespace clew
