#include "harness/analysis/group_summaries.h"

#include <algorithm>
#include <map>

#include "checkers/oracles/duties.h"
#include "harness/analysis/assemble.h"
#include "harness/fault_effects.h"
#include "harness/store/group_journals.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"

namespace clew {
namespace {

struct Strike {
  Nanos time{};
  std::vector<std::string> nodes{};
  std::string group{}, leader{};  // That it was aimed at, and who led it then.
};

std::vector<Strike> strikes_of(const std::vector<FaultRecord>& faults) {
  std::vector<Strike> all;
  for (const FaultRecord& fault : faults)
    if (const FaultEffects effects = effects_of(fault); fault.verified && !effects.clients_only &&
                                                        !effects.observes_only &&
                                                        !effects.partial_network)
      all.push_back(
          {std::min(fault.due, fault.applied), nodes_hit(fault.hit), fault.group, fault.leader});
  return all;
}

// `spans` are in the order in which they began. A run that does not poll has none.
bool hits_leader(const Strike& strike, const std::string& group,
                 const std::vector<LeaderSpan>& spans) {
  if (strike.group == group && contains(strike.nodes, strike.leader)) return true;
  const auto next = std::ranges::upper_bound(spans, strike.time, {}, &LeaderSpan::from);
  return next != spans.begin() && contains(strike.nodes, std::prev(next)->node);
}

void add_outage(GroupSummary& group, const GroupOutage& outage, const RunEvidence& run) {
  if (outage.to - outage.from > group.longest_outage) {
    group.longest_outage = outage.to - outage.from;
    group.outage_from = outage.from;
  }
  std::vector<Duty> duties = duties_between(run, outage.from, outage.to);
  narrow_to_group(duties, run, group.name);
  for (const Duty& duty : duties)
    if (duty.majority.any() && !duty.faults.empty())
      group.longest_stall = std::max(group.longest_stall, duty.to - duty.from);
}

void add_group_gaps(Results& results, const RunEvidence& run) {
  constexpr std::size_t most_named = 8;
  std::vector<Untested>& gaps = results.coverage.untested;
  std::vector<std::string> keyless;
  for (const GroupSummary& group : results.groups) {
    if (group.keys == 0) keyless.push_back(group.name);
    if (group.leader_hits == 0)
      gaps.push_back(named_gap("group", group.name, "no fault hit its leader",
                               "--nemesis partition:leader@GROUP"));
  }
  if (const std::size_t count = keyless.size(); count > 0) {
    keyless.resize(std::min(count, most_named));
    const bool is_all = count == results.groups.size();
    gaps.push_back(
        {is_all ? "the progress of each group"
                : "the progress of the " + std::string(count == 1 ? "group " : "groups ") +
                      join(keyless, ", ") +
                      (count > most_named ? " and " + std::to_string(count - most_named) + " more"
                                          : ""),
         "no key of the load is known to be there",
         is_all && run.is_toml_system ? "[leader.key]" : ""});
  }
  if (run.nodes.size() > 3 && std::ranges::all_of(results.groups, &std::vector<std::string>::empty,
                                                  &GroupSummary::replicas))
    gaps.push_back({"each group with several nodes down", "its replicas are not known",
                    run.is_toml_system ? "replicas in [leader]" : ""});
}

}  // namespace

GroupHistory group_history_of(const RunEvidence& run) {
  GroupHistory history;
  for (const GroupReplicas& it : run.records.all<GroupReplicas>()) history.add(it);
  for (const KeyGroup& it : run.records.all<KeyGroup>()) history.add(it);
  return history;
}

void summarize_groups(Results& results, const RunEvidence& run) {
  results.groups.clear();
  if (run.groups.empty()) return;
  results.group_history = std::make_shared<GroupHistory>(run.groups);
  std::map<std::string, std::vector<LeaderSpan>> leaders;
  for (const LeaderSpan& span : results.leaders) leaders[span.group].push_back(span);
  std::map<std::string, std::size_t> keys = run.groups.count_keys(), places;
  const std::vector<Strike> strikes = strikes_of(results.faults);
  for (const std::string& name : run.groups.names()) {
    places[name] = results.groups.size();
    GroupSummary& group =
        results.groups.emplace_back(GroupSummary{.name = name, .keys = keys[name]});
    if (auto known = run.groups.replicas_between(name, never, never); !known.empty())
      group.replicas = std::move(known.back());
    const std::vector<LeaderSpan>& spans = leaders[name];
    group.leader_changes = count_leader_changes(spans);
    for (const Strike& strike : strikes)
      group.leader_hits += hits_leader(strike, name, spans) ? 1U : 0U;
  }
  for (const FaultRecord& fault : results.faults)
    if (const auto place = places.find(fault.group);
        place != places.end() && fault.verified && !effects_of(fault).observes_only)
      ++results.groups[place->second].aimed;
  for (const GroupOutage& outage : run.records.all<GroupOutage>())
    if (const auto place = places.find(outage.group); place != places.end())
      add_outage(results.groups[place->second], outage, run);
  add_group_gaps(results, run);
}

}  // namespace clew
