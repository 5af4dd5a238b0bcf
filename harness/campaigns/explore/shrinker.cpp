#include "harness/campaigns/explore/shrinker.h"

#include <algorithm>
#include <cmath>

#include "harness/campaigns/explore/schedules.h"
#include "harness/campaigns/explore/tuning.h"
#include "harness/round_step.h"
#include "harness/util/text.h"
#include "nemesis/schedule/named_rounds.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/targets.h"

namespace clew::explore {
namespace {

const FaultRecord* played_as(const Failure& failure, const std::string& id) {
  const auto found = std::ranges::find(failure.played, id, &FaultRecord::id);
  return found == failure.played.end() || found->applied == never ? nullptr : &*found;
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
    fault.target = target_at(fault.target, fault.on.event == "leader" ? "leader"
                                           : is_receiver              ? "one"
                                                                      : role_of(played));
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

}  // namespace

RunPlan keeping(const Failure& failure, const std::vector<std::string>& ids, Nanos election) {
  RunPlan plan = failure.plan;
  plan.schedule.clear();
  for (FaultRecord fault : as_played(failure.plan.schedule, failure.played)) {
    const FaultRecord* played = played_as(failure, fault.id);
    if (played == nullptr || std::ranges::count(ids, fault.id) == 0) continue;
    detach(fault, *played, ids);
    plan.schedule.push_back(std::move(fault));
  }
  // Otherwise the load ends with the last round.
  if (ids.empty() && failure.symptom < plan.time_limit)
    plan.time_limit = to_microseconds(failure.symptom + election);
  return plan;
}

Shrinker::Shrinker(Failure first, Nanos election) : election_(election), best_(std::move(first)) {
  list_candidates();
}

void Shrinker::add(RunPlan plan, double chance) {
  const auto size = [](const RunPlan& it) { return static_cast<double>(it.schedule.size() + 1); };
  const auto is_same = [&](const Candidate& it) {
    return it.most_tries > 1 && std::ranges::equal(it.plan.schedule, plan.schedule, {},
                                                   &FaultRecord::id, &FaultRecord::id);
  };
  if (size(plan) >= size(best_.plan) || std::ranges::any_of(candidates_, is_same)) return;
  const double worth = chance * std::log(size(best_.plan) / size(plan)) /
                       static_cast<double>(named_rounds(plan.schedule).size() + 1);
  candidates_.push_back({std::move(plan), worth, tuning::seeds_for_candidate});
}

void Shrinker::list_candidates() {
  candidates_.clear();
  std::vector<FaultRecord> suspects;
  std::ranges::copy_if(best_.plan.schedule, std::back_inserter(suspects), [&](const auto& fault) {
    const FaultRecord* played = played_as(best_, fault.id);
    return played != nullptr && played->applied <= best_.symptom;
  });
  const auto add_those = [&](double chance, const auto& stays) {
    std::vector<std::string> ids;
    for (const FaultRecord& fault : suspects)
      if (stays(fault)) ids.push_back(fault.id);
    add(keeping(best_, ids, election_), chance);
  };
  const auto rounds = named_rounds(suspects);
  for (std::size_t age = 1; age <= rounds.size(); ++age) {
    const std::string name = round_of(rounds[rounds.size() - age].front());
    const double is_cause = 1 / static_cast<double>(age * age);
    // The run is the same up to the end of this round, and its final reads may show the damage.
    RunPlan prefix = best_.plan;
    while (round_of(prefix.schedule.back()) != name) prefix.schedule.pop_back();
    if (age <= 2 && prefix.schedule.size() < best_.plan.schedule.size())
      candidates_.push_back(
          {std::move(prefix), tuning::exact_candidate * static_cast<double>(age), 1});
    add_those(2 * is_cause, [&](const FaultRecord& it) { return round_of(it) == name; });
    add_those(is_cause, [&](const FaultRecord& it) {
      return round_of(it) == name || round_of(it) == round_of(suspects.back());
    });
    if (age > 1) add_those(1, [&](const FaultRecord& it) { return round_of(it) != name; });
  }
  add_those(1, [](const FaultRecord& /*any*/) { return true; });
  for (const FaultRecord& fault : suspects)
    add_those(1, [&](const FaultRecord& it) { return &it != &fault; });
}

// With the same seed and leader, the faults hit the same nodes. The lead-in also stands in for the
// writes of the rounds that were dropped, and its length varies the timing.
bool Shrinker::add_lead_in(RunPlan& plan, int attempt) const {
  constexpr const char* id = "lead-in#1/elect";
  if (plan.schedule.empty()) return false;
  if (const FaultRecord* first = played_as(best_, plan.schedule.front().id); first->id != id) {
    if (first->leader.empty() || plan.schedule.size() + 1 >= best_.plan.schedule.size())
      return false;
    plan.schedule.insert(plan.schedule.begin(),
                         {.id = id, .fault = "elect", .target = first->leader});
  }
  FaultRecord& lead_in = plan.schedule.front();
  lead_in.planned_heal =
      lead_in.planned + in_elections(tuning::longest_fault + attempt / 3.0, election_);
  return true;
}

std::optional<RunPlan> Shrinker::next() {
  std::erase_if(candidates_, [](const Candidate& it) { return it.tries == it.most_tries; });
  if (candidates_.empty()) return std::nullopt;
  Candidate& likeliest = *std::ranges::max_element(
      candidates_, {}, [](const Candidate& it) { return it.worth / (it.tries + 1); });
  RunPlan plan = likeliest.plan;
  const int attempt = likeliest.tries++;
  if (attempt % 3 == 0 || !add_lead_in(plan, attempt))
    plan.seed += static_cast<std::uint64_t>(attempt);
  return plan;
}

void Shrinker::see(Failure failure) {
  if (failure.plan.schedule.size() >= best_.plan.schedule.size()) return;
  best_ = std::move(failure);
  list_candidates();
}

}  // namespace clew::explore
