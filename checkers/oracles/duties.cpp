#include "checkers/oracles/duties.h"

#include <algorithm>
#include <optional>
#include <set>

#include "checkers/oracles/fault_facts.h"
#include "checkers/oracles/listed_voters.h"
#include "checkers/scan.h"
#include "harness/fault_effects.h"
#include "harness/records/server_exit.h"
#include "harness/util/nearest.h"

namespace clew {
namespace {

Nanos begin_of(const FaultRecord& fault) { return std::min(fault.due, fault.applied); }

// The largest part of `nodes` that is fully connected and has every quorum of `duty`.
NodeSet connected_majority(const Duty& duty, const NodeSet& nodes) {
  if (std::ranges::any_of(duty.quorums, [&](const Quorum& it) {
        return 2 * (it.voters & nodes).count() <= it.size;
      }))
    return {};
  for (std::size_t node = 0; node < duty.cut.size(); ++node) {
    if (!nodes[node] || (duty.cut[node] & nodes).none()) continue;
    const NodeSet with = connected_majority(duty, nodes & ~duty.cut[node]),
                  without = connected_majority(duty, NodeSet(nodes).reset(node));
    return with.count() >= without.count() ? with : without;
  }
  return nodes;
}

void add_cut(Duty& duty, const NodeSet& first, const NodeSet& second) {
  for (std::size_t node = 0; node < duty.cut.size(); ++node) {
    if (first[node]) duty.cut[node] |= NodeSet(second).reset(node);
    if (second[node]) duty.cut[node] |= NodeSet(first).reset(node);
  }
}

void add_network(Duty& duty, const FaultRecord& network, const RunEvidence& run) {
  // The fault counted the voters itself.
  if (const Value* of_voters = network.hit.find("majority")) {
    const NodeSet majority = node_set(run, nodes_hit(*of_voters));
    duty.candidates &= majority;
    duty.quorums.front() = {majority, 2 * majority.count() - 1};
    return;
  }
  const Value* views = network.hit.find("views");
  if (views == nullptr || !views->is_list() || views->as_list().size() != duty.cut.size())
    return void(duty.candidates.reset());
  for (std::size_t node = 0; node < duty.cut.size(); ++node)
    add_cut(duty, NodeSet().set(node),
            ~node_set(run, nodes_hit(Value::object({{"nodes", views->as_list()[node]}}))));
}

// A leader that is slow, and yet leads, may hold up any cluster.
bool hit_only_followers(const FaultRecord& fault, const Duty& duty, const RunEvidence& run) {
  const std::vector<std::string> hit = nodes_hit(fault.hit);
  const bool has_equal_nodes =
      std::ranges::count(roster_of(run).roles, false, &RosterRole::is_sidecar) == 1;
  // Who leads the other roles is not recorded.
  for (const RosterRole& role : roster_of(run).roles)
    if (!role.has_clients && !has_equal_nodes &&
        (node_set(run, role.nodes) & node_set(run, hit)).any())
      return false;
  return roster_of(run).has_one_leader && !fault.leader.empty() && !contains(hit, fault.leader) &&
         std::ranges::none_of(run.leaders, [&](const LeaderSpan& it) {
           return it.to >= fault.applied && it.from <= duty.to && contains(hit, it.node);
         });
}

// A partial network whose voters were counted after this change is right until it is undone.
bool is_counted_by_network(const FaultRecord& change, const Duty& duty) {
  return change.verified && duty.to <= change.healing &&
         std::ranges::any_of(duty.faults, [&](const FaultRecord* it) {
           return change.applied < it->due && it->hit.is_object() &&
                  it->hit.find("majority") != nullptr;
         });
}

// Returns whether the fault counts as a disturbance beside a partial network.
bool take_fault(Duty& duty, const FaultRecord& fault, const RunEvidence& run, Demand demand) {
  const FaultEffects effects = effects_of(fault);
  if (effects.clock_skew && !effects.bends_timers) return false;
  const NodeSet hit = node_set(run, nodes_hit(fault.hit));
  // At worst, a change has left each node that it hit a voter that does not run.
  if (hit.any() && effects.changes_membership &&
      (effects.stops_nodes || !is_counted_by_network(fault, duty))) {
    duty.changed |= hit;
    duty.nodes &= ~hit;
    return true;
  }
  if (hit.any() &&
      (effects.stops_nodes || (effects.impairs_nodes && hit_only_followers(fault, duty, run)))) {
    duty.candidates &= ~hit;
    duty.nodes &= ~hit;
    return true;
  }
  duty.nodes &= effects.changes_membership && hit.any() ? ~hit : NodeSet();
  if (effects.cut) {
    const NodeSet first = node_set(run, effects.cut->first);
    add_cut(duty, first, node_set(run, effects.cut->second));
    if (effects.cut->clients_too) duty.candidates &= ~first;
  } else if (effects.partial_network && fault.verified && fault.hit.is_object() &&
             fault.applied <= duty.from && duty.to <= fault.healing) {
    add_network(duty, fault, run);
    return std::exchange(duty.network, &fault) != nullptr;
  } else if (effects.changes_membership && is_counted_by_network(fault, duty)) {
    return false;
  } else if (demand == Demand::despite_gray_failures && may_be_gray_failure(fault)) {
    if (effects.impairs_nodes) duty.candidates &= hit.any() ? ~hit : NodeSet();
  } else {
    duty.candidates.reset();
  }
  return true;
}

// When a node ran again after its server had ended by itself.
Nanos restart_after(const ServerExit& exit, const RunEvidence& run) {
  Nanos first = never;
  for (const SeenRestart& it : run.records.all<SeenRestart>())
    if (it.node == exit.node && it.time > exit.time) first = std::min(first, it.time);
  // A heal that began before the exit may have started the very process that ended.
  for (const FaultRecord& it : run.faults)
    if (it.healed > exit.time && it.healed < first &&
        (it.healing >= exit.time || it.verified_healed) && effects_of(it).restarts_servers &&
        has_affected(it, exit.node))
      first = it.healed;
  return first;
}

// `duty` has its times, its quorums and all nodes.
void derive(Duty& duty, const std::vector<const FaultRecord*>& in_force, const NodeSet& exited,
            const RunEvidence& run, Demand demand) {
  for (const FaultRecord* fault : in_force) {
    const FaultEffects effects = effects_of(*fault);
    if (!effects.clients_only) duty.faults.push_back(fault);
    if (effects.pauses_writes) duty.write_pause = fault;
    if (effects.floods) duty.nodes.reset();
  }
  // An exit is an incident of its own. Without a fault, it is no excuse for the whole cluster.
  duty.nodes &= ~exited;
  if (!duty.faults.empty()) duty.candidates &= ~exited;
  bool is_disturbed = false;
  for (const FaultRecord* fault : duty.faults)
    is_disturbed |= take_fault(duty, *fault, run, demand);
  if (is_disturbed) duty.network = nullptr;
  if (!roster_of(run).fails_over && (is_disturbed || duty.network != nullptr))
    duty.candidates.reset();
  duty.changed &= duty.candidates;
  duty.candidates &= ~duty.changed;
  duty.majority = connected_majority(duty, duty.candidates);
}

std::vector<Quorum> usual_quorums(const RunEvidence& run) {
  std::vector<Quorum> quorums;
  for (const RosterRole& role : roster_of(run).roles)
    if (role.quorum > 0) quorums.push_back({node_set(run, role.nodes), 2 * role.quorum - 1});
  const NodeSet all = node_set(run, run.nodes);
  if (quorums.empty()) quorums.push_back({all, all.count()});
  return quorums;
}

// What nodes outside the majority list may be outdated.
void add_listed_voters(Duty& duty, Nanos from, Nanos to, const RunEvidence& run) {
  from = std::max(from, duty.from - voter_list_interval);
  to = std::min(to, duty.to + voter_list_interval);
  for (const VoterList& list : run.records.all<VoterList>())
    if (from <= list.time && list.time <= to &&
        (node_set(run, {list.node}) & duty.majority).any() &&
        !std::ranges::is_permutation(list.voters, store_node_names(run)))
      duty.quorums.push_back({node_set(run, list.voters), list.voters.size()});
  duty.majority = connected_majority(duty, duty.candidates);
}

// The duty that follows from the member lists alone, which may have no majority either. They say
// nothing of roles and groups.
Duty by_member_lists(Duty duty, Nanos from, Nanos to, const RunEvidence& run) {
  duty.majority.reset();
  if (!roster_of(run).roles.empty() || !run.groups.empty()) return duty;
  // Each list must be close to all of the duty.
  ListedVoters listed =
      listed_voters(run, std::max(from, duty.to - voter_list_interval),
                    std::min(to, duty.from + voter_list_interval), duty.candidates, duty.changed);
  if (listed.quorums.empty()) return duty;
  duty.is_by_lists = true;
  duty.candidates = listed.running;
  duty.quorums = std::move(listed.quorums);
  duty.quorums.insert(duty.quorums.begin(), Quorum(duty.quorums.front()));
  duty.majority = connected_majority(duty, duty.candidates);
  return duty;
}

// The nodes that changes had hit by `time`, if those failed and were never settled.
std::optional<NodeSet> unsettled_nodes(const RunEvidence& run, Nanos time) {
  NodeSet all;
  for (const FaultRecord& fault : run.faults) {
    if (!is_unsettled_change(fault) || begin_of(fault) > time) continue;
    const NodeSet hit = node_set(run, nodes_hit(fault.hit));
    if (hit.none()) return std::nullopt;  // Nobody knows which.
    all |= hit;
  }
  return all;
}

// Without a fault, only `nodes` leaves out the servers that have exited.
NodeSet running_in(const Duty& duty) { return duty.faults.empty() ? duty.nodes : duty.candidates; }

// A new list may begin or end a majority.
void add_list_times(std::set<Nanos>& times, const RunEvidence& run) {
  const Nanos from = *times.begin(), to = *times.rbegin();
  for (const VoterList& list : run.records.all<VoterList>())
    times.insert(std::clamp(list.time, from, to));
}

// Replicas are polled, so a change is known only some time later.
std::vector<Quorum> replica_quorums(std::span<const Duty> duties, const RunEvidence& run,
                                    const std::string& group) {
  std::vector<Quorum> quorums;
  for (const auto& replicas : run.groups.replicas_between(group, duties.front().from,
                                                          duties.back().to + voter_list_interval))
    quorums.push_back({node_set(run, replicas), replicas.size()});
  return quorums;
}

}  // namespace

NodeSet node_set(const RunEvidence& run, const std::vector<std::string>& names) {
  NodeSet set;
  for (std::size_t i = 0; i < std::min(run.nodes.size(), set.size()); ++i)
    set[i] = contains(names, run.nodes[i]);
  return set;
}

std::vector<std::string> names_in(const RunEvidence& run, const NodeSet& set) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < std::min(run.nodes.size(), set.size()); ++i)
    if (set[i]) names.push_back(run.nodes[i]);
  return names;
}

std::vector<Duty> duties_between(const RunEvidence& run, Nanos from, Nanos to, Demand demand) {
  std::set<Nanos> times{from, to};
  IntervalSweep fault_sweep, exit_sweep;
  const auto add = [&](IntervalSweep& sweep, Nanos begin, Nanos end) {
    sweep.add(begin, end - Nanos{1});
    times.insert({std::clamp(begin, from, to), std::clamp(end, from, to)});
  };
  std::vector<const FaultRecord*> faults;
  for (const FaultRecord& fault : run.faults) {
    if (was_left_out(fault) || begin_of(fault) > to || fault.healed <= from) continue;
    const FaultEffects effects = effects_of(fault);
    if (effects.clients_only && effects.observes_only) continue;
    faults.push_back(&fault);
    add(fault_sweep, begin_of(fault), fault.healed);
    if (effects.partial_network || effects.changes_membership)
      times.insert({std::clamp(fault.applied, from, to), std::clamp(fault.healing, from, to)});
  }
  if (std::ranges::any_of(faults, [](auto* it) { return effects_of(*it).changes_membership; }))
    add_list_times(times, run);
  const std::vector<ServerExit>& exits = run.records.all<ServerExit>();
  for (const ServerExit& exit : exits) add(exit_sweep, exit.time, restart_after(exit, run));

  const NodeSet all = node_set(run, run.nodes);
  Duty undisturbed{.nodes = all,
                   .candidates = all,
                   .cut = std::vector<NodeSet>(all.count()),
                   .quorums = usual_quorums(run)};

  std::vector<Duty> duties;
  for (auto time = times.begin(); duties.empty() || duties.back().to < to;) {
    Duty& duty = duties.emplace_back(undisturbed);
    duty.from = *time++;
    duty.to = time == times.end() ? to : *time;
    std::vector<const FaultRecord*> in_force;
    for (const std::size_t i : fault_sweep.at(duty.from)) in_force.push_back(faults[i]);
    NodeSet exited;
    for (const std::size_t i : exit_sweep.at(duty.from)) exited |= node_set(run, {exits[i].node});
    derive(duty, in_force, exited, run, demand);
    if (!duty.faults.empty()) add_listed_voters(duty, from, to, run);
    if (duty.majority.any() || duty.changed.none()) continue;
    if (Duty listed = by_member_lists(duty, from, to, run); listed.majority.any())
      duty = std::move(listed);
  }
  return duties;
}

void narrow_to_group(std::span<Duty> duties, const RunEvidence& run, const std::string& group) {
  const Roster& roster = roster_of(run);
  std::vector<Quorum> quorums = replica_quorums(duties, run, group);
  const bool stands_alone = !quorums.empty() && !roster.groups_need_cluster && roster.roles.empty();
  if (const NodeSet all = node_set(run, store_node_names(run)); quorums.empty())
    quorums.push_back({all, 2 * std::max<std::size_t>(all.count(), 2) - 3});
  for (Duty& duty : duties) {
    if (stands_alone) duty.quorums.clear();
    duty.quorums.insert(duty.quorums.end(), quorums.begin(), quorums.end());
    if (duty.faults.empty()) duty.candidates &= duty.nodes;  // Without those that have exited.
    duty.majority = connected_majority(duty, duty.candidates);
  }
}

void allow_for_groups(std::span<Duty> duties, const RunEvidence& run) {
  for (const std::string& group : run.groups.names())
    for (const Quorum& quorum : replica_quorums(duties, run, group))
      for (Duty& duty : duties)
        if (!duty.faults.empty() && 2 * (quorum.voters & duty.majority).count() <= quorum.size)
          duty.majority = duty.candidates = {};
}

bool has_majority_in_every_membership(const RunEvidence& run, Nanos time) {
  const Duty duty = duties_between(run, time, time).front();
  const std::optional<NodeSet> unsettled = unsettled_nodes(run, time);
  return unsettled && !duty.is_by_lists &&
         connected_majority(duty, running_in(duty) & ~*unsettled).any();
}

bool has_listed_majority(const RunEvidence& run, Nanos from, Nanos to, const NodeSet& lost) {
  const NodeSet unsettled = unsettled_nodes(run, to).value_or(NodeSet().set());
  for (Duty duty : duties_between(run, from, to)) {
    const NodeSet running = (running_in(duty) | duty.changed) & ~lost;
    duty.changed = running & (duty.changed | unsettled);
    duty.candidates = running & ~duty.changed;
    std::set<Nanos> times{duty.from, duty.to};
    add_list_times(times, run);
    for (auto end = std::next(times.begin()); end != times.end(); duty.from = *end++) {
      duty.to = *end;
      if (by_member_lists(duty, from, to, run).majority.none()) return false;
    }
  }
  return from < to;
}

Duty longest_majority(std::span<const Duty> duties) {
  Duty longest = duties.front();
  for (const Duty& next : duties.subspan(1)) {
    Duty both = longest;
    both.to = next.to;
    both.candidates &= next.candidates;
    for (std::size_t node = 0; node < both.cut.size(); ++node) both.cut[node] |= next.cut[node];
    if (both.is_by_lists && !next.is_by_lists) both.quorums.front() = next.quorums.front();
    both.quorums.insert(both.quorums.end(), next.quorums.begin() + 1, next.quorums.end());
    both.majority = connected_majority(both, both.candidates);
    if (both.majority.none() || next.majority.none()) break;
    for (const FaultRecord* fault : next.faults)
      if (std::ranges::count(both.faults, fault) == 0) both.faults.push_back(fault);
    longest = std::move(both);
  }
  longest.network = nullptr;
  return longest;
}

const Roster& roster_of(const RunEvidence& run) {
  static const Roster none;
  const std::vector<Roster>& recorded = run.records.all<Roster>();
  return recorded.empty() ? none : recorded.front();
}

std::vector<std::string> store_node_names(const RunEvidence& run) {
  std::vector<std::string> names = run.nodes;
  for (const RosterRole& role : roster_of(run).roles)
    if (role.is_sidecar)
      std::erase_if(names, [&](const auto& it) { return contains(role.nodes, it); });
  return names;
}

std::size_t voting_nodes(const RunEvidence& run) {
  std::size_t fewest = run.nodes.size();
  for (const RosterRole& role : roster_of(run).roles)
    if (role.quorum > 0 && role.quorum <= role.nodes.size() && !role.is_sidecar)
      fewest = std::min(fewest, 2 * (role.nodes.size() - role.quorum) + 1);
  return fewest;
}

Nanos limit_of_duty(const RunEvidence& run, Nanos usual, Nanos from, const std::string& node) {
  Nanos limit = usual;
  const auto allow_for_start = [&](Nanos time) {
    if (time <= from) limit = std::max(limit, time - from + roster_of(run).start_time + usual / 2);
  };
  for (const FaultRecord& it : run.faults)
    if (it.healed <= from && it.healed + roster_of(run).start_time > from &&
        effects_of(it).restarts_servers && (node.empty() || has_affected(it, node)))
      allow_for_start(it.healed);
  for (const SeenRestart& it : run.records.all<SeenRestart>())
    if (node.empty() || it.node == node) allow_for_start(it.time);
  return limit;
}

}  // namespace clew
