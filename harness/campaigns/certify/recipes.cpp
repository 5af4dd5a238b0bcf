#include "harness/campaigns/certify/recipes.h"

#include <algorithm>

#include "harness/campaigns/certify/example_schedules.h"
#include "harness/campaigns/certify/run_summary.h"
#include "nemesis/exam/exam_plan.h"
#include "nemesis/schedule/scenarios.h"
#include "workloads/replayed_reads.h"

namespace clew {
namespace {

using namespace std::chrono_literals;

void add_controls(std::vector<Recipe>& all, const CampaignSubject& subject) {
  all.push_back(
      {.name = control_name::replayed_read,
       .options = {std::string("--workload=") + replayed_reads_workload, "--nemesis=none"},
       .sizes = {3},
       .shortest = 2s,
       .longest = 3s,
       .weight = 0});
  if (subject.not_durable.empty())
    all.push_back({.name = control_name::lying_fsync,
                   .schedule = std::string(lying_fsync_schedule()),
                   .sizes = {3},
                   .shortest = 5s,
                   .longest = 8s,
                   .weight = 0});
}

// Between them these exercise every claim.
void add_claim_recipes(std::vector<Recipe>& all, const CampaignSubject& subject) {
  namespace of = evidence_name;
  all.push_back({.name = "partial-networks",
                 .options = {"--nemesis=connectivity"},
                 .sizes = {5, 5, 3, 4},
                 .shortest = 25s,
                 .longest = 45s,
                 .weight = 3,
                 .supplies = {of::networks}});
  if (subject.has_membership)
    all.push_back({.name = "membership",
                   .options = {"--nemesis=membership"},
                   .sizes = {5, 3, 4},
                   .shortest = 25s,
                   .longest = 35s,
                   .supplies = {of::member_changes}});
  if (subject.upgrades > 0)
    all.push_back({.name = "upgrade",
                   .options = {"--nemesis=upgrade,partition"},
                   .sizes = {3, 5},
                   .shortest = 25s * subject.upgrades,
                   .longest = 45s * subject.upgrades,
                   .weight = 3,
                   .supplies = {of::rolling_upgrades},
                   .upgrades = true});
  if (!subject.scenarios.empty())
    all.push_back({.name = scenarios_recipe,
                   .sizes = {5},
                   .shortest = 25s,
                   .longest = 90s,
                   .weight = 0,
                   .supplies = {of::scenarios}});
  all.push_back({.name = default_recipe,
                 .sizes = {5, 3, 5, 4},
                 .shortest = shortest_full_exam,
                 .longest = 150s,
                 .weight = 18,
                 .supplies = {of::default_runs, of::experiments, of::scenarios, of::operations,
                              of::minority_failures, of::partitions, of::crashes, of::blackouts,
                              of::writes, of::final_reads, of::elections, of::examinations,
                              of::examined_runs, of::healthy_runs, of::gray_failures}});
}

void add_search_recipes(std::vector<Recipe>& all, const CampaignSubject& subject,
                        const std::vector<std::string>& workloads) {
  const auto add = [&](const std::string& name, const std::string& option, std::vector<int> sizes) {
    all.push_back({.name = name,
                   .options = {option},
                   .sizes = std::move(sizes),
                   .shortest = 25s,
                   .longest = 25s});
  };
  add("clocks", "--nemesis=clock,partition,pause", {5, 3});
  all.back().weight = 2;  // Or the many scenarios crowd it out of a short campaign.
  add("swarm", "--nemesis=swarm", {5, 3});
  all.back().weight = 2;
  for (const std::string& workload : workloads) {
    if (workload == "register" || workload == replayed_reads_workload) continue;
    add("workload-" + workload, "--workload=" + workload, {3, 5});
  }
  if (!subject.has_leader) return;
  if (subject.has_membership)
    all.push_back({.name = "two-removals",
                   .schedule = std::string(two_removals_schedule()),
                   .sizes = {4},
                   .shortest = 8s,
                   .longest = 8s,
                   .weight = 3});
  for (const std::string& name : scenario_names()) {
    const ScenarioTraits traits = scenario_traits(name);
    // The default run reaches the rare interleavings of these too seldom.
    if (traits.aims.empty() && !traits.repeat_first && name != "catching-up") continue;
    add("scenario-" + name, "--nemesis=scenario:" + name, {5});
    all.back().aims = traits.aims;
    all.back().weight = traits.aims.empty() ? 1 : 3;
  }
}

}  // namespace

std::vector<Recipe> campaign_recipes(const CampaignSubject& subject,
                                     const std::vector<std::string>& workloads) {
  std::vector<Recipe> all;
  add_controls(all, subject);
  add_claim_recipes(all, subject);
  add_search_recipes(all, subject, workloads);
  return all;
}

}  // namespace clew
