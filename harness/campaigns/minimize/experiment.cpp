#include "harness/campaigns/minimize/experiment.h"

#include <algorithm>
#include <map>

#include "harness/util/text.h"
#include "nemesis/schedule/scenarios.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

// For a restart and an election.
constexpr Nanos between_episodes = std::chrono::milliseconds(700);

void shift(FaultRecord& fault, Nanos by) {
  for (Nanos* time : {&fault.planned, &fault.planned_heal, &fault.latest})
    if (*time != never) *time += by;
}

bool aims_by(const std::string& target, const std::string& id) {
  const auto hit = parse_hit_target(target);
  return hit && hit->id == id;
}

bool refers_to(const Trigger& trigger, const std::string& id) {
  return trigger.match == id || trigger.after == id || aims_by(trigger.node, id);
}

bool needs(const FaultRecord& fault, const std::string& id) {
  const bool has_own_end = fault.lasts != never || fault.planned_heal != never;
  return aims_by(fault.target, id) || refers_to(fault.on, id) ||
         (!has_own_end && refers_to(fault.until, id));
}

bool belongs_to(const Episode& episode, const FaultRecord& fault) {
  return std::ranges::any_of(episode.faults, [&](const FaultRecord& other) {
    return (!round_of(fault).empty() && round_of(fault) == round_of(other)) ||
           needs(fault, other.id) || refers_to(fault.until, other.id) || needs(other, fault.id) ||
           refers_to(other.until, fault.id);
  });
}

// An episode on the clock of its run.
struct Played {
  Episode episode{};
  Nanos from = never, to{};

  void add(const Played& other) {
    episode.faults.insert(episode.faults.end(), other.episode.faults.begin(),
                          other.episode.faults.end());
    from = std::min(from, other.from);
    to = std::max(to, other.to);
  }
  // Rounds of scenarios follow each other, even if a slow heal makes them overlap.
  bool goes_with(const Played& one) const {
    const FaultRecord& fault = one.episode.faults.front();
    return belongs_to(episode, fault) ||
           (round_of(fault).empty() && one.from < to && from < one.to);
  }
};

}  // namespace

std::size_t Experiment::fault_count() const { return schedule().size(); }

std::vector<FaultRecord> Experiment::schedule() const {
  std::vector<FaultRecord> all;
  Nanos start = lead_in;
  for (const Episode& episode : episodes) {
    for (const FaultRecord& fault : episode.faults) shift(all.emplace_back(fault), start);
    start += episode.length + between_episodes;
  }
  return all;
}

Nanos Experiment::time_limit() const {
  Nanos end = lead_in + tail;
  for (const Episode& episode : episodes) end += episode.length + between_episodes;
  return end;
}

std::vector<Episode> episodes_of(const std::vector<FaultRecord>& planned,
                                 const std::vector<FaultRecord>& played, Nanos symptom) {
  std::map<std::string, const FaultRecord*> by_id;
  for (const FaultRecord& fault : played) by_id[fault.id] = &fault;
  std::vector<Played> groups;
  for (const FaultRecord& fault : planned) {
    Played one{.episode = {.faults = {fault}}};
    if (const auto it = by_id.find(fault.id); it != by_id.end() && it->second->applied != never) {
      one.from = it->second->applied;
      one.to = it->second->healed == never ? one.from : it->second->healed;
    }
    Played merged;
    std::erase_if(groups, [&](const Played& group) {
      const bool joins = group.goes_with(one);
      if (joins) merged.add(group);
      return joins;
    });
    merged.add(one);
    groups.push_back(std::move(merged));
  }
  std::erase_if(groups, [&](const Played& it) { return it.from == never || it.from > symptom; });
  std::ranges::stable_sort(groups, {}, &Played::from);
  std::vector<Episode> episodes;
  for (Played& group : groups) {
    std::vector<FaultRecord>& faults = group.episode.faults;
    const Nanos start = std::ranges::min(faults, {}, &FaultRecord::planned).planned;
    // Faults that only wait for events are all planned at 0 s.
    const bool timed =
        std::ranges::any_of(faults, [](const auto& it) { return it.on.event.empty(); });
    for (FaultRecord& fault : faults) shift(fault, -start);
    group.episode.length = std::chrono::ceil<std::chrono::milliseconds>(
        group.to - (timed && start > Nanos{0} ? group.from : start));
    episodes.push_back(std::move(group.episode));
  }
  return episodes;
}

Episode detached_episode(const std::vector<FaultRecord>& planned,
                         std::vector<const FaultRecord*> played) {
  using std::chrono::milliseconds;
  std::ranges::stable_sort(played, {}, &FaultRecord::applied);
  Episode episode;
  for (const FaultRecord* was : played) {
    const auto plan = std::ranges::find(planned, was->id, &FaultRecord::id);
    if (plan == planned.end()) continue;
    const Nanos end = std::min(was->healing, was->healed);
    const Nanos lasted = end == never ? between_episodes : end - was->applied;
    FaultRecord fault{
        .id = plan->fault + "#" + std::to_string(episode.faults.size() + 1),
        .fault = plan->fault,
        .kind = plan->kind,
        .target = plan->target,
        .parameters = plan->parameters,
        .planned = std::chrono::floor<milliseconds>(was->applied - played.front()->applied)};
    fault.planned_heal =
        fault.planned + std::max(std::chrono::ceil<milliseconds>(lasted), milliseconds(1));
    // Only names keep several faults on the same nodes. A single one needs its role more.
    const std::string nodes = join(nodes_hit(was->hit), "+");
    const bool is_aimed_by = std::ranges::any_of(
        played, [&](const FaultRecord* other) { return aims_by(other->target, was->id); });
    if (!nodes.empty() && (is_aimed_by || parse_hit_target(plan->target)))
      fault.target = played.size() == 1 && nodes == was->leader ? "leader" : nodes;
    episode.length = std::max(episode.length, fault.planned_heal);
    episode.faults.push_back(std::move(fault));
  }
  return episode;
}

Experiment without_fault(Experiment experiment, const std::string& id) {
  for (std::vector<std::string> doomed{id}; !doomed.empty();) {
    const std::string gone = doomed.back();
    doomed.pop_back();
    for (Episode& episode : experiment.episodes) {
      std::erase_if(episode.faults, [&](const FaultRecord& fault) { return fault.id == gone; });
      for (FaultRecord& fault : episode.faults) {
        if (needs(fault, gone)) doomed.push_back(fault.id);
        if (refers_to(fault.until, gone)) fault.until = {};
      }
    }
  }
  std::erase_if(experiment.episodes, [](const Episode& it) { return it.faults.empty(); });
  return experiment;
}

}  // namespace clew
