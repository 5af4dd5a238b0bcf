#include "harness/run/live_groups.h"

#include <algorithm>
#include <utility>

#include "harness/fault_effects.h"
#include "harness/roles.h"
#include "harness/store/group_journals.h"
#include "harness/systems/group_survey.h"
#include "harness/systems/read_modify_write.h"
#include "harness/util/nearest.h"

namespace clew {
namespace {

// Of the requests that are left at each step: the writes that groups owe, the aim, and all in turn.
constexpr double owed_share = 0.3, awaited_share = 0.75, aim_share = 0.4, routine_share = 0.2;
constexpr Nanos owed_write_gap = std::chrono::milliseconds(100);  // A dead group takes no more.
constexpr Nanos route_retry_gap = std::chrono::milliseconds(500);
constexpr Nanos longest_reread_wait = std::chrono::seconds(3);
constexpr Nanos longest_gap_in_outage = std::chrono::seconds(5);
constexpr Nanos notable_group_outage = std::chrono::seconds(10);
// The check of progress counts from the first failure to the last.
constexpr Nanos group_verdict_margin = std::chrono::seconds(6);

// The element after `last` in a sorted container, or else the first.
template <class Sorted>
auto next_in_turn(Sorted& all, const std::string& last) {
  const auto next = all.upper_bound(last);
  return next == all.end() ? all.begin() : next;
}

}  // namespace

LiveGroups::LiveGroups(LiveRun& run, LiveService& service, Options options)
    : run_(run),
      service_(service),
      options_(std::move(options)),
      keys_(
          run.setting.cluster, run.setting.system, [this] { return now(); },
          [this](const KeyGroup& key) {
            service_.see(key);
            run_.record(key_group_journal, key);
          }) {}

// ---- Where the groups are

void LiveGroups::discover() {
  const GroupSurvey survey(run_.setting.cluster, run_.setting.system,
                           Clock::now() + std::chrono::seconds(10));
  for (const auto& [node, found] : survey.reports()) see(node, survey.wanted(), found);
  if (options_.chooses_keys) keys_.find_spare_keys(names(), run_.setting.stop);
}

void LiveGroups::start() {
  has_started_ = true;
  keys_.start();
}

void LiveGroups::finish() {
  keys_.stop();
  const std::lock_guard lock(mutex_);
  for (auto& [name, group] : groups_) end_outage(group);
}

void LiveGroups::see(const Node& node, HasPrimary::GroupNames wanted,
                     const std::vector<GroupStatus>& found) {
  const std::lock_guard lock(mutex_);
  bool has_new_layout = false;
  std::set<std::string_view> listed;
  for (const GroupStatus& status : found) {
    const auto [place, is_new] = groups_.try_emplace(status.name);
    Group& group = place->second;
    listed.insert(status.name);
    has_new_layout |= group.listed_by.empty();
    group.listed_by.insert(node.id);
    // What a follower or a deposed leader lists may be outdated.
    const bool leads =
        status.leadership.leader == node.name && status.leadership.term >= group.term;
    if (leads) {
      group.leader = node.name;
      group.term = status.leadership.term;
    }
    if (!is_new && (!leads || status.replicas.empty() || status.replicas == group.replicas))
      continue;
    group.replicas = status.replicas;
    const GroupReplicas record{now(), status.name, status.replicas};
    service_.see(record);
    run_.record(group_journal, record);
  }
  for (auto& [name, group] : groups_)
    if (!listed.contains(name) && (wanted.empty() || std::ranges::count(wanted, name) > 0))
      has_new_layout |= group.listed_by.erase(node.id) > 0 && group.listed_by.empty();
  if (has_new_layout && has_started_)
    keys_.see_new_groups(options_.chooses_keys ? listed_names() : std::vector<std::string>{});
}

std::vector<std::string> LiveGroups::listed_names() const {
  std::vector<std::string> all;
  for (const auto& [name, group] : groups_)
    if (!group.listed_by.empty()) all.push_back(name);
  return all;
}

std::vector<std::string> LiveGroups::names() const {
  const std::lock_guard lock(mutex_);
  return listed_names();
}

std::vector<std::string> LiveGroups::replicas_of(const std::string& group) const {
  const std::lock_guard lock(mutex_);
  const auto found = groups_.find(group);
  return found == groups_.end() ? std::vector<std::string>{} : found->second.replicas;
}

// ---- Faults

// The seed orders the groups, so short runs do not all hit the same.
std::string LiveGroups::next_turn() {
  if (!options_.only_group.empty()) return options_.only_group;
  const std::lock_guard lock(mutex_);
  const std::vector<std::string> all = listed_names();
  const auto next = std::ranges::min_element(all, {}, [this](const std::string& name) {
    return std::pair(groups_.at(name).turns,
                     Rng::stream(run_.setting.seed, "group " + name).next());
  });
  if (next == all.end()) return {};
  ++groups_.at(*next).turns;
  return *next;
}

void LiveGroups::aim_at(const std::string& group) {
  const std::lock_guard lock(mutex_);
  aim_ = group;
  if (const auto found = groups_.find(group); found != groups_.end()) has_key(group, found->second);
}

std::string LiveGroups::aim() const {
  const std::lock_guard lock(mutex_);
  return aim_;
}

bool LiveGroups::gets_load(const std::string& group) const {
  const std::lock_guard lock(mutex_);
  const auto found = groups_.find(group);
  return (is_followed_ || options_.chooses_keys) && found != groups_.end() &&
         !found->second.key.empty();
}

void LiveGroups::on(const FaultEvent& event) {
  const FaultRecord& fault = event.fault;
  const FaultEffects effects = effects_of(fault);
  const bool pauses_load = effects.pauses_writes || effects.pauses_clients;
  if (fault.due == never ||
      ((effects.clients_only || effects.observes_only) && !effects.partial_network && !pauses_load))
    return;
  const Nanos time = now();
  const bool is_in_force = fault.applied != never && fault.healed == never && fault.error.empty();
  const std::lock_guard lock(mutex_);
  if (pauses_load && is_in_force) load_pauses_.insert(fault.id);
  if (!is_in_force) load_pauses_.erase(fault.id);
  const bool is_news = fault.applied != never &&
                       seen_steps_.insert(fault.id + (is_in_force ? "" : " healed")).second;
  if (is_news) rereads_.clear();
  const std::vector<std::string> all = listed_names();
  const std::vector<NodeSet> majorities = service_.majorities_of(all, time);
  for (std::size_t i = 0; i < all.size(); ++i) {
    Group& group = groups_.at(all[i]);
    group.majority = load_pauses_.empty() ? majorities[i] : NodeSet();
    if (!is_news || !has_key(all[i], group)) continue;
    owed_.insert(all[i]);
    group.owed_since = time;
    group.cut_off_leader = is_in_force && effects.cut ? group.leader : "";
  }
}

bool LiveGroups::has_served_since(const std::string& group, Deadline time) const {
  if (!gets_load(group)) return true;
  const std::lock_guard lock(mutex_);
  const Group& it = groups_.at(group);
  return it.last_write > time - run_.zero() || it.majority.none() || it.is_given_up;
}

bool LiveGroups::owe_service() {
  const Nanos time = now(), limit = service_.longest_outage() + group_verdict_margin;
  std::unique_lock lock(mutex_);
  last_awaited_ = time;
  std::erase_if(rereads_, [&](const Reread& it) { return it.since + longest_reread_wait < time; });
  bool owes = !rereads_.empty();
  std::vector<std::string> overdue;
  for (const std::string& name : owed_) {
    Group& group = groups_.at(name);
    if (!is_followed_ || group.majority.none() || group.is_given_up || group.listed_by.empty() ||
        !has_key(name, group))
      continue;
    group.is_given_up = group.owed_since + limit < time;
    if (group.is_given_up) overdue.push_back(name);
    owes |= !group.is_given_up;
  }
  lock.unlock();
  // Whatever the oracles make of it, going on must not lead to a pass.
  if (!overdue.empty())
    run_.report(
        Incident::Kind::silence,
        "group " + overdue.front() +
            (overdue.size() == 1 ? "" : " and " + std::to_string(overdue.size() - 1) + " more") +
            " served no write in the " + format_duration(limit) + " before " +
            format_duration(time));
  return owes || service_.has_failing_key(time);
}

bool LiveGroups::has_lost_a_group() const {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(groups_, [](const auto& it) { return it.second.is_given_up; });
}

// ---- The load

void LiveGroups::on(const OperationEvent& event) {
  const Op& op = event.op;
  if (op.process < 0 || !is_of_one_key(op)) return;
  const std::lock_guard lock(mutex_);
  if (op.kind == Kind::invoke) {
    if (event.is_write) invoked_[op.process] = op.time;
    return;
  }
  const auto invoked = invoked_.extract(op.process);
  const bool is_refusal = op.error == compare_failed || op.error == changed_meanwhile;
  const std::string name = keys_.see(op, op.kind != Kind::ok && !is_refusal);
  std::erase_if(rereads_, [&](const Reread& it) {
    return it.is_sent && it.node == op.node && it.key == op.key;
  });
  const auto found = groups_.find(name);
  if (found == groups_.end()) return;
  if (!options_.chooses_keys) found->second.key = op.key;
  if (invoked && !is_refusal) see_write(name, found->second, op, invoked.mapped());
}

void LiveGroups::see_write(const std::string& name, Group& group, const Op& completion,
                           Nanos invoked) {
  if (completion.kind != Kind::ok) {
    // A node that is cut off from the group's majority says nothing about the group.
    const auto node = static_cast<std::size_t>(run_.setting.cluster.node(completion.node).id - 1);
    if (invoked < group.last_write || (group.majority.any() && !group.majority[node])) return;
    if (group.outage && group.outage->to + longest_gap_in_outage < invoked) end_outage(group);
    if (!group.outage) group.outage = {name, invoked};
    group.outage->to = completion.time;
    if (owed_.insert(name).second) group.owed_since = invoked;
    return;
  }
  end_outage(group);
  group.last_write = std::max(group.last_write, invoked);
  group.is_given_up = false;
  if (invoked < group.owed_since || owed_.erase(name) == 0) return;
  const std::string old_leader = std::exchange(group.cut_off_leader, {});
  const auto clients = client_nodes(run_.setting.system, run_.setting.cluster);
  const auto node = std::ranges::find(clients, old_leader, &Node::name);
  if (node != clients.end() && !group.majority[static_cast<std::size_t>(node->id - 1)])
    rereads_.push_back({old_leader, name, completion.key, completion.time});
}

// The gates need only the longest, and those that may have had a majority for long.
void LiveGroups::end_outage(Group& group) {
  const std::optional<GroupOutage> outage = std::exchange(group.outage, {});
  if (!outage) return;
  const Nanos length = outage->to - outage->from;
  if (length > std::min(group.longest_outage, notable_group_outage))
    run_.record(group_outage_journal, *outage);
  group.longest_outage = std::max(group.longest_outage, length);
}

// Its key may have moved to another group.
bool LiveGroups::has_key(const std::string& name, Group& group) {
  if (!group.key.empty() && keys_.group_of(group.key) != name) group.key.clear();
  if (group.key.empty() && options_.chooses_keys)
    group.key = keys_.take_spare_key(name).value_or("");
  return !group.key.empty();
}

std::optional<KeyDemand> LiveGroups::demand(const Context& context, bool may_write) {
  const std::lock_guard lock(mutex_);
  is_followed_ = true;
  for (Reread& it : rereads_)
    if (it.node == context.node && !std::exchange(it.is_sent, true))
      return KeyDemand{it.group, it.key, KeyDemand::Need::read};
  const auto node =
      static_cast<std::size_t>(run_.setting.cluster.node(std::string(context.node)).id - 1);
  if (auto again = failed_request(context, node, may_write)) return again;
  const bool is_awaited = last_awaited_ + std::chrono::seconds(1) > context.now;
  if (may_write && !owed_.empty() && context.rng.chance(is_awaited ? awaited_share : owed_share))
    if (auto write = owed_write(context, node)) return write;
  auto chosen = context.rng.chance(aim_share) ? groups_.find(aim_) : groups_.end();
  if (chosen == groups_.end() && options_.chooses_keys && !groups_.empty() &&
      context.rng.chance(routine_share)) {
    // Each node goes through all groups, from a start of its own.
    const auto start = std::next(
        groups_.begin(),
        static_cast<std::ptrdiff_t>(groups_.size() * node / run_.setting.cluster.nodes().size()));
    std::string& last = last_routine_.try_emplace(node, start->first).first->second;
    chosen = next_in_turn(groups_, last);
    last = chosen->first;
  }
  if (chosen == groups_.end() || !has_key(chosen->first, chosen->second)) return std::nullopt;
  return KeyDemand{chosen->first, chosen->second.key};
}

// A node that has failed one group is asked until it serves it, or that is a finding.
std::optional<KeyDemand> LiveGroups::failed_request(const Context& context, std::size_t node,
                                                    bool may_write) {
  for (const auto& [name, request] : service_.failing_routes(node)) {
    const bool is_write = request == ServiceTracker::write;
    const auto found = groups_.find(name);
    if (found == groups_.end() || (is_write && !may_write)) continue;
    Group& group = found->second;
    Nanos& next_try = group.next_try_at[{node, is_write}];
    if (!group.majority[node] || context.now < next_try || !has_key(name, group)) continue;
    next_try = context.now + route_retry_gap;
    return KeyDemand{name, group.key, is_write ? KeyDemand::Need::write : KeyDemand::Need::read};
  }
  return std::nullopt;
}

std::optional<KeyDemand> LiveGroups::owed_write(const Context& context, std::size_t node) {
  constexpr std::size_t most_looked_at = 8;
  std::string name = last_owed_;
  for (std::size_t i = 0; i < std::min(owed_.size(), most_looked_at); ++i) {
    name = *next_in_turn(owed_, name);
    Group& group = groups_.at(name);
    if (group.majority.none() || !has_key(name, group)) last_owed_ = name;
    if (!group.majority[node] || group.key.empty() || context.now < group.next_try) continue;
    last_owed_ = name;
    group.next_try = context.now + owed_write_gap * (group.is_given_up ? 10 : 1);
    return KeyDemand{name, group.key, KeyDemand::Need::write};
  }
  return std::nullopt;
}

void LiveGroups::retire_key(const std::string& group) {
  const std::lock_guard lock(mutex_);
  if (const auto key = keys_.take_spare_key(group)) groups_.at(group).key = *key;
}

}  // namespace clew
