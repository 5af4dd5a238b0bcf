#include "harness/campaigns/explore/shrinker.h"

#include <algorithm>
#include <set>

#include "harness/campaigns/explore/chains.h"
#include "harness/campaigns/explore/tuning.h"
#include "harness/round_step.h"
#include "harness/util/text.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/targets.h"

namespace clew::explore {
namespace {

const FaultRecord* played_as(const Failure& failure, const std::string& id) {
  const auto found = std::ranges::find(failure.played, id, &FaultRecord::id);
  return found == failure.played.end() || found->applied == never ? nullptr : &*found;
}

// Its round, or else its chain.
std::string group_of(const FaultRecord& fault) {
  return round_of(fault).empty() ? std::to_string(chain_of(fault)) : round_of(fault);
}

Nanos to_microseconds(Nanos time) { return std::chrono::ceil<std::chrono::microseconds>(time); }

// Another seed may elect another node, so a role is more likely to be right than a name.
std::string role_of(const FaultRecord& played) {
  const std::vector<std::string> nodes = nodes_hit(played.hit);
  if (nodes.size() != 1 || played.leader.empty()) return nodes.empty() ? "one" : join(nodes, "+");
  const std::string role = nodes.front() == played.leader ? "leader" : "follower";
  return is_target(make_fault(played)->targets(), role, {}) ? role : nodes.front();
}

void detach(FaultRecord& fault, const FaultRecord& played, const std::vector<std::string>& kept) {
  const auto is_gone = [&](const std::string& id) {
    return !id.empty() && std::ranges::count(kept, id) == 0;
  };
  const auto aims_at_gone = [&](const std::string& target) {
    const auto hit = parse_hit_target(target);
    return hit && is_gone(hit->id);
  };
  const auto needs_gone = [&](const Trigger& it) {
    return is_gone(it.after) || aims_at_gone(it.node) ||
           ((it.event == "applied" || it.event == "healed") && is_gone(it.match));
  };
  Nanos lasts = fault.on.event.empty() ? fault.planned_heal - fault.planned : fault.lasts;
  if (needs_gone(fault.until)) {
    fault.until = {};
    if (played.healing != never)
      lasts = to_microseconds(std::max(played.healing - played.applied, Nanos{1}));
  }
  if (aims_at_gone(fault.target)) fault.target = role_of(played);
  if (needs_gone(fault.on)) {
    const bool is_directed = fault.target.find("->") != std::string::npos;
    const bool is_receiver = is_directed && fault.target.ends_with(trigger_node);
    fault.target = target_at(fault.target, is_receiver ? "one" : role_of(played));
    fault.on = {};
    fault.planned = to_microseconds(played.applied);
  }
  if (fault.on.event.empty()) {
    fault.planned_heal = lasts > never - fault.planned ? never : fault.planned + lasts;
    fault.lasts = fault.latest = never;
  } else {
    fault.lasts = lasts;
  }
}

void start_sooner(RunPlan& plan, Nanos lead_in) {
  Nanos first = never;
  for (const FaultRecord& fault : plan.schedule) first = std::min(first, fault.planned);
  if (first == never || first <= lead_in) return;
  for (FaultRecord& fault : plan.schedule)
    for (Nanos* time : {&fault.planned, &fault.planned_heal, &fault.latest})
      if (*time != never) *time -= first - lead_in;
  plan.time_limit -= first - lead_in;
}

}  // namespace

RunPlan keeping(const Failure& failure, const std::vector<std::string>& ids, Nanos election) {
  RunPlan plan = failure.plan;
  plan.schedule.clear();
  plan.scenarios.clear();
  Nanos end{};
  for (FaultRecord fault : failure.plan.schedule) {
    const FaultRecord* played = played_as(failure, fault.id);
    if (played == nullptr || std::ranges::count(ids, fault.id) == 0) continue;
    detach(fault, *played, ids);
    end =
        std::max({end, played->applied + election, played->healed == never ? end : played->healed});
    plan.schedule.push_back(std::move(fault));
  }
  // A step that is now on the clock begins its round, and would end the wait of earlier ones.
  for (const FaultRecord& first : plan.schedule)
    for (FaultRecord& step : plan.schedule)
      if (first.on.event.empty() && !step.on.event.empty() && !round_of(step).empty() &&
          round_of(step) == round_of(first)) {
        const Nanos later = std::max(first.planned - step.planned, Nanos{0});
        step.planned += later;
        if (step.latest != never) step.latest += later;
      }
  if (ids.empty()) end = std::min(failure.symptom, plan.time_limit);
  plan.time_limit =
      std::min(plan.time_limit, to_microseconds(end + in_elections(tuning::tail, election)));
  return plan;
}

Shrinker::Shrinker(Failure first, Nanos election) : election_(election), best_(std::move(first)) {
  list_candidates();
}

// The smallest come first: they are the quickest to try.
void Shrinker::list_candidates() {
  std::vector<const FaultRecord*> suspects;
  for (const FaultRecord& fault : best_.plan.schedule)
    if (const FaultRecord* played = played_as(best_, fault.id);
        played != nullptr && played->applied <= best_.symptom)
      suspects.push_back(played);
  std::ranges::stable_sort(suspects, std::greater{}, &FaultRecord::applied);
  std::vector<std::string> chains;  // The latest first.
  for (const FaultRecord* fault : suspects)
    if (std::ranges::count(chains, group_of(*fault)) == 0) chains.push_back(group_of(*fault));

  candidates_.clear();
  proposed_ = 0;
  const auto add = [&](const auto& stays) {
    Ids ids;
    for (const FaultRecord* fault : suspects)
      if (stays(*fault)) ids.push_back(fault->id);
    if (ids.size() < best_.plan.schedule.size() && std::ranges::count(candidates_, ids) == 0)
      candidates_.push_back(std::move(ids));
  };
  for (const std::string& chain : chains) {
    add([&](const FaultRecord& it) { return group_of(it) == chain; });
    add([&](const FaultRecord& it) { return group_of(it) == chain || group_of(it) == chains[0]; });
  }
  for (const std::string& chain : chains)
    add([&](const FaultRecord& it) { return group_of(it) != chain; });
  add([](const FaultRecord& /*any*/) { return true; });
  for (const FaultRecord* fault : suspects)
    add([&](const FaultRecord& it) { return &it != fault; });
}

std::optional<RunPlan> Shrinker::next() {
  if (proposed_ >= candidates_.size() * tuning::seeds_for_candidate) return std::nullopt;
  const std::size_t round = proposed_ / candidates_.size();
  RunPlan plan = keeping(best_, candidates_[proposed_++ % candidates_.size()], election_);
  // Some failures need the writes before their faults, such as for a snapshot.
  if (round % 2 == 0) start_sooner(plan, in_elections(tuning::lead_in, election_));
  if (round > 1) plan.seed += round;
  return plan;
}

void Shrinker::see(Failure failure) {
  if (failure.plan.schedule.size() >= best_.plan.schedule.size()) return;
  best_ = std::move(failure);
  list_candidates();
}

}  // namespace clew::explore
