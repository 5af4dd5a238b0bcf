#include "checkers/oracles/service_tracker.h"

#include <algorithm>
#include <optional>

#include "checkers/oracles/stall_limit.h"
#include "harness/redirect.h"
#include "harness/util/nearest.h"
#include "harness/verbs.h"

namespace clew {
namespace {

using Scope = Stall::Scope;

const std::array<std::string, 3> request_names{"request", "read", "write"};
constexpr Nanos shortest_outage = std::chrono::seconds(5);
constexpr Nanos longest_request_gap = std::chrono::seconds(5);  // After it, clients count as idle.
constexpr std::size_t beyond_chance = 20;  // So many failures in a row are no bad luck.
constexpr int enough_shared_turns = 3;
constexpr Nanos one_turn = std::chrono::seconds(2);

ServiceTracker::Request request_named(const std::string& name) {
  return static_cast<ServiceTracker::Request>(std::ranges::find(request_names, name) -
                                              request_names.begin());
}

// Under a fault, a key stands for the group that the system has not named.
bool needs_majority(const Stall& stall) {
  return stall.scope == Scope::cluster || stall.scope == Scope::group ||
         (stall.scope == Scope::key && !stall.duty.faults.empty());
}

Nanos usual_limit(const Stall& stall) {
  if (!needs_majority(stall)) return stall_limit;
  if (stall.duty.network == nullptr) return progress_limit;
  return stall.duty.network->hit.find("network") != nullptr &&
                 *stall.duty.network->hit.find("network") != Value(0)
             ? connectivity_limit
             : bare_majority_limit;
}

}  // namespace

void ServiceTracker::Silence::add_try(const ClientEvent& event, std::size_t node) {
  constexpr std::size_t most_tries = 1 << 14;
  if (tries.size() == most_tries)  // A count is then too low, which accuses nobody.
    std::erase_if(tries, [i = 0](const auto& /*it*/) mutable { return ++i % 2 == 0; });
  tries.emplace_back(event.invocation.time, node);
  ++count;
  last_try = event.op.time;
  if (event.op.kind != Kind::invoke) error = event.op.error;
  add_busy_time(event);
}

void ServiceTracker::Silence::add_busy_time(const ClientEvent& event) {
  Nanos begin = event.invocation.time;
  for (; !busy.empty() && busy.back().second + longest_request_gap >= begin; busy.pop_back())
    begin = std::min(begin, busy.back().first);
  busy.emplace_back(begin, event.op.time);
}

// Between two failures a gap counts up to the usual length, so that a light load can show a stall.
void ServiceTracker::Silence::leave_out_idle_time(Stall& stall) const {
  Nanos &from = stall.duty.from, &to = stall.duty.to;
  std::optional<Nanos> last;
  for (const auto& [begin, end] : busy) {
    if (end < from || begin > to) continue;
    if (last)
      stall.idle += begin - *last - longest_request_gap;
    else if (begin - from > longest_request_gap)
      from = begin;
    last = end;
  }
  if (!last)
    from = to;
  else if (to - *last > longest_request_gap)
    to = *last;
}

void ServiceTracker::Outages::see(const ClientEvent& event) {
  const Nanos begin = std::max(event.invocation.time, last_success), end = event.op.time;
  const auto drop_if_short = [this] {
    if (times.back().second - times.back().first < shortest_outage) times.pop_back();
  };
  // A request that hangs counts as long as it does, even if it succeeds then.
  if (is_open && begin - shortest_outage <= times.back().second) {
    times.back() = {std::min(times.back().first, begin), end};
  } else {
    if (is_open) drop_if_short();
    times.emplace_back(begin, end);
  }
  is_open = event.op.kind != Kind::ok;
  if (is_open) return;
  last_success = end;
  drop_if_short();
}

ServiceTracker::ServiceTracker(const RunEvidence& run, Demand demand)
    : run_(run),
      demand_(demand),
      has_registers_(has_registers(run.verbs)),
      nodes_(std::min(run.nodes.size(), NodeSet().size())) {
  // Any other operation is owed once it has succeeded.
  for (const char* f : {"read", "write", "cas"}) operations_.try_emplace(f);
}

void ServiceTracker::see(const ClientEvent& event) {
  const Op& op = event.op;
  // A stuck node may still serve a watch of its old events.
  if (!event.changes && (op.kind == Kind::invoke || (!event.shows && !run_.verbs.empty()))) return;
  const auto node =
      static_cast<std::size_t>(std::ranges::find(run_.nodes, op.node) - run_.nodes.begin());
  // A write that hangs in a partial network may still succeed after it, so invocations count.
  if (op.kind == Kind::invoke) return cluster_.add_try(event, node);
  if (event.changes) cluster_.add_busy_time(event);
  if (event.changes && op.kind == Kind::ok) {
    end(cluster_, op.time, Scope::cluster, request_names[write]);
    last_write_request_ = std::max(last_write_request_, event.invocation.time);
  } else if (event.changes) {
    cluster_.last_try = op.time;
    cluster_.error = op.error;
  }
  if (node >= nodes_.size()) return;
  if (has_registers_) see_operation_and_key(event, node);
  if (op.error == compare_failed) return;
  if (!run_.groups.empty() && is_of_one_key(op)) see_group(event, node);
  see_at_node(event, node, any);
  if (has_registers_) see_at_node(event, node, event.changes ? write : read);
  outages_[0].see(event);
  if (event.changes) outages_[1].see(event);
}

bool ServiceTracker::is_before_faults(Nanos time) {
  for (; known_faults_ < run_.faults.size(); ++known_faults_)
    first_fault_ = std::min(first_fault_, run_.faults[known_faults_].applied);
  return time < first_fault_;
}

// Whether a failure may be the right response.
bool ServiceTracker::is_refusal(const ClientEvent& event) const {
  // Some clients give a CAS whose condition did not hold an error of their own.
  return event.op.error.starts_with(redirected_to) ||
         (event.op.kind == Kind::fail && event.changes && event.shows && !names_failed_conditions_);
}

void ServiceTracker::see_at_node(const ClientEvent& event, std::size_t node, Request request) {
  Silence& silence = nodes_[node][request];
  if (event.op.kind != Kind::ok) return silence.add_try(event, node);
  if (silence.shared_turns < enough_shared_turns && is_before_faults(event.op.time) &&
      last_to_serve_[request] != node && silence.last_success > event.op.time - one_turn)
    ++silence.shared_turns;
  last_to_serve_[request] = node;
  end(silence, event.op.time, Scope::node, request_names[request], node);
}

void ServiceTracker::see_operation_and_key(const ClientEvent& event, std::size_t node) {
  constexpr std::size_t most_keys = 1000;
  const Op& op = event.op;
  names_failed_conditions_ |= op.error == compare_failed;
  if (op.kind == Kind::ok || op.error == compare_failed) {
    end(operations_[op.f], op.time, Scope::operation, op.f);
    if (keys_.empty() || op.kind != Kind::ok || !event.changes) return;
    if (auto key = keys_.extract(op.key)) end(key.mapped(), op.time, Scope::key, op.key);
    return;
  }
  if (is_refusal(event)) return;
  // Only a node that takes other writes shows that the failure is one of this operation or key.
  NodeSet writers;
  for (std::size_t each = 0; each < nodes_.size(); ++each)
    writers[each] = last_success(each, write) >= op.time - shortest_outage;
  if (!writers[node]) return;
  if (const auto served = operations_.find(op.f); served != operations_.end())
    served->second.add_try(event, node);
  if (op.f != request_names[write] || op.key.empty()) return;
  // Likewise only a group that does.
  if (const auto group = groups_.find(run_.groups.group_of(op.key, op.time));
      group != groups_.end() && group->second.count > 0)
    return;
  if (keys_.size() >= most_keys)
    keys_.erase(
        std::ranges::min_element(keys_, {}, [](const auto& it) { return it.second.last_try; }));
  // In a sharded store, a write is often refused because another node has its key.
  Silence& key = keys_[op.key];
  if (op.kind != Kind::fail || (writers & ~key.failed_at.set(node)).none())
    key.add_try(event, node);
}

void ServiceTracker::see_group(const ClientEvent& event, std::size_t node) {
  const std::string& group = run_.groups.group_of(event.op.key, event.op.time);
  if (group.empty()) return;
  if (has_registers_) see_route(event, node, group);
  if (!event.changes) return;
  if (event.op.kind == Kind::ok) return end(groups_[group], event.op.time, Scope::group, group);
  groups_[group].add_try(event, node);
}

// Whether only leaders serve, or all replicas, or all nodes, shows before the first fault.
void ServiceTracker::see_route(const ClientEvent& event, std::size_t node,
                               const std::string& group) {
  const Op& op = event.op;
  const Request request = event.changes ? write : read;
  const auto replicas = run_.groups.replicas_between(group, op.time, op.time);
  if (replicas.empty()) return;
  int& shared_turns = shared_group_turns_[request][contains(replicas.back(), op.node) ? 1 : 0];
  std::array<Servers, 3>& of_group = group_servers_[group];
  Servers& servers = of_group[request];
  const auto earlier = servers.last_success.find(node);
  const bool has_served = earlier != servers.last_success.end();
  const std::tuple route(node, group, request);
  if (op.kind == Kind::ok) {
    if (has_served && earlier->second > op.time - one_turn && servers.last_to_serve != node &&
        is_before_faults(op.time))
      ++shared_turns;
    servers.last_to_serve = node;
    of_group[any].time = servers.time = servers.last_success[node] = op.time;
    if (auto failed = routes_.extract(route))
      end(failed.mapped(), op.time, Scope::route, request_names[request], node);
    return;
  }
  if (shared_turns < enough_shared_turns || op.error.starts_with(redirected_to) ||
      (!has_served && roster_of(run_).witnesses > 0))
    return void(routes_.erase(route));
  // Only a node that serves other groups, and a group that others serve, show that the route fails.
  const Nanos lately = op.time - shortest_outage;
  if (is_refusal(event) || last_success(node, request) < lately) return;
  Silence& silence = routes_[route];
  silence.group = group;
  if (of_group[request == write ? write : any].time >= lately) silence.add_try(event, node);
}

std::vector<std::pair<std::string, ServiceTracker::Request>> ServiceTracker::failing_routes(
    std::size_t node) const {
  std::vector<std::pair<std::string, Request>> failing;
  for (auto it = routes_.lower_bound({node, "", any});
       it != routes_.end() && std::get<0>(it->first) == node; ++it)
    failing.emplace_back(std::get<1>(it->first), std::get<2>(it->first));
  return failing;
}

void ServiceTracker::end(Silence& silence, Nanos time, Scope scope, const std::string& what,
                         std::size_t node) {
  const bool is_cluster = scope == Scope::cluster;
  if (silence.count > 0 &&
      (is_cluster ? silence.last_success : silence.tries.front().first) <= time - notable_stall)
    for (Stall& stall :
         stalls_in(silence, is_cluster ? time : silence.last_try, scope, what, node)) {
      stall.served_again = time;
      if (stall.length() >= notable_stall) ended_.push_back(std::move(stall));
    }
  silence.last_success = time;
  silence.tries.clear();
  silence.count = 0;
  if (silence.busy.size() > 1) silence.busy.erase(silence.busy.begin(), silence.busy.end() - 1);
}

Nanos ServiceTracker::idle_time(Nanos now) const {
  const Nanos from = std::clamp(last_write(), Nanos{0}, now);
  Stall stall{.duty = {.from = from, .to = now}};
  cluster_.leave_out_idle_time(stall);
  return now - from - stall.length();
}

std::vector<Stall> ServiceTracker::open(Nanos now) const {
  std::vector<Stall> all;
  const auto add = [&](const Silence& it, Scope scope, const std::string& what, std::size_t node) {
    if (it.count > 0)
      std::ranges::move(stalls_in(it, std::max(now, it.last_try), scope, what, node),
                        std::back_inserter(all));
  };
  add(cluster_, Scope::cluster, request_names[write], 0);
  for (const Request request : {any, read, write})
    for (std::size_t node = 0; node < nodes_.size(); ++node)
      add(nodes_[node][request], Scope::node, request_names[request], node);
  // A single failure is routine, and a key that is no longer written cannot show more.
  const auto keeps_failing = [&](const Silence& it) {
    return it.count >= 3 && it.last_try + 2 * shortest_outage >= now;
  };
  for (const auto& [scope, silences] :
       {std::pair{Scope::operation, &operations_}, std::pair{Scope::key, &keys_},
        std::pair{Scope::group, &groups_}})
    for (const auto& [what, it] : *silences)
      if (keeps_failing(it)) add(it, scope, what, 0);
  for (const auto& [route, it] : routes_)
    if (keeps_failing(it))
      add(it, Scope::route, request_names[std::get<Request>(route)], std::get<std::size_t>(route));
  return all;
}

bool ServiceTracker::has_failing_key(Nanos now) const {
  return std::ranges::any_of(keys_, [&](const auto& entry) {
    const auto& [key, it] = entry;
    if (it.count < 2 || it.last_try + shortest_outage / 2 < now ||
        it.tries.front().first + progress_limit + shortest_outage < now ||
        !run_.groups.group_of(key, now).empty())
      return false;
    std::vector<Duty> duties = duties_between(run_, now, now);
    narrow_to_group(duties, run_, "");
    return duties.front().majority.any();
  });
}

std::vector<Stall> ServiceTracker::stalls_in(const Silence& silence, Nanos to, Scope scope,
                                             const std::string& what, std::size_t node) const {
  const bool is_of_node = scope == Scope::node || scope == Scope::route;
  if (is_of_node && !servers_of(request_named(what))[node]) return {};
  const Stall blank{.scope = scope,
                    .node = is_of_node ? run_.nodes[node] : "",
                    .what = what,
                    .group = silence.group,
                    .last_success = silence.last_success,
                    .all_tries = silence.count,
                    .error = silence.error};
  // A write that was requested before a partial network says nothing about it.
  const Nanos from = scope == Scope::cluster ? std::clamp(last_write_request_, Nanos{0}, to)
                                             : silence.tries.front().first;
  std::vector<Stall> stalls = needs_majority(blank) ? majority_stalls(blank, from, to)
                                                    : partial_stalls(blank, from, to, node);
  if (scope == Scope::key && run_.groups.group_of(what, to).empty())
    std::ranges::copy_if(
        majority_stalls(blank, from, to), std::back_inserter(stalls),
        [](const Stall& it) { return needs_majority(it) && it.duty.network == nullptr; });
  for (Stall& stall : stalls) {
    const Duty& duty = stall.duty;
    stall.is_last = duty.to == to;
    silence.leave_out_idle_time(stall);
    stall.limit = limit_of_duty(run_, usual_limit(stall), duty.from, stall.node);
    stall.tries = static_cast<std::size_t>(std::ranges::count_if(silence.tries, [&](auto& it) {
      return duty.from <= it.first && it.first <= duty.to &&
             (!needs_majority(stall) || duty.faults.empty() ||
              (it.second < nodes_.size() && duty.majority[it.second]));
    }));
    // Requests that hang are few, and a key gets only a part of the writes.
    stall.least_tries = what == request_names[any] && scope == Scope::node ? beyond_chance / 4
                        : scope == Scope::key || scope == Scope::route     ? beyond_chance / 2
                                                                           : beyond_chance;
    stall.is_served_elsewhere = is_served_elsewhere(stall, node);
  }
  return stalls;
}

// Each time without a fault or with one partial network, and each with a lasting majority.
std::vector<Stall> ServiceTracker::majority_stalls(const Stall& blank, Nanos from, Nanos to) const {
  const bool has_written = last_write() != Nanos::min();
  std::vector<Duty> duties = duties_between(run_, from, to, demand_);
  if (blank.scope == Scope::cluster)
    allow_for_groups(duties, run_);
  else
    narrow_to_group(duties, run_, blank.scope == Scope::group ? blank.what : "");
  std::vector<Stall> stalls;
  const auto add = [&](Duty duty) {
    if (duty.network == nullptr) duty.from = std::max(duty.from, blank.last_success);
    if (duty.from <= duty.to && (has_written || duty.network != nullptr))
      stalls.emplace_back(blank).duty = std::move(duty);
  };
  for (auto it = duties.begin(); it != duties.end();) {
    Duty duty = *it;
    for (++it; it != duties.end() && it->faults == duty.faults && it->network == duty.network &&
               it->majority == duty.majority;
         ++it)
      duty.to = it->to;
    if (duty.majority.any() && (duty.faults.empty() || duty.network != nullptr)) add(duty);
  }
  if (!has_written || to - std::max(blank.last_success, from) < progress_limit / 2) return stalls;
  Nanos covered = Nanos::min();
  for (auto it = duties.begin(); it != duties.end() && covered < to; ++it) {
    if (it->majority.none() || it->to < blank.last_success) continue;
    const Duty duty = longest_majority({it, duties.end()});
    if (std::exchange(covered, std::max(covered, duty.to)) < duty.to && !duty.faults.empty())
      add(duty);
  }
  return stalls;
}

// Of a node, an operation, a key or a route. Its time begins anew with each fault, heal and outage.
std::vector<Stall> ServiceTracker::partial_stalls(const Stall& blank, Nanos from, Nanos to,
                                                  std::size_t node) const {
  std::vector<std::pair<Nanos, Nanos>> outages;
  for (const Outages& each : outages_)
    std::ranges::copy_if(each.times, std::back_inserter(outages), [&](const auto& it) {
      return it.second > from && it.second - it.first >= shortest_outage;
    });
  std::ranges::sort(outages);
  std::vector<Stall> stalls;
  for (Duty duty : duties_between(run_, from, to)) {
    if (blank.scope == Scope::node ? !duty.nodes[node] : duty.nodes.count() < nodes_.size())
      continue;
    // None of them affects a node.
    if (blank.scope == Scope::key || blank.scope == Scope::route) duty.faults.clear();
    for (const auto& [begin, end] : outages) {
      if (end <= duty.from || begin >= duty.to) continue;
      if (begin > duty.from) {
        stalls.emplace_back(blank).duty = duty;
        stalls.back().duty.to = begin;
      }
      duty.from = end;
    }
    if (duty.from <= duty.to) stalls.emplace_back(blank).duty = std::move(duty);
  }
  return stalls;
}

bool ServiceTracker::is_served_elsewhere(const Stall& stall, std::size_t node) const {
  const Nanos due = stall.duty.from + stall.limit;
  if (stall.scope == Scope::operation || stall.scope == Scope::key) return last_write() >= due;
  if (stall.scope != Scope::node) return true;
  const Request request = request_named(stall.what);
  std::size_t others = 0;
  for (std::size_t other = 0; other < nodes_.size(); ++other)
    if (other != node && last_success(other, request) >= due) ++others;
  // If as many serve as at first, its part has moved to another node.
  return others > 0 && others < servers_of(request).count();
}

NodeSet ServiceTracker::servers_of(Request request) const {
  if (request != any && !has_registers_) return {};
  const Roster& roster = roster_of(run_);
  NodeSet servers = node_set(run_, request == read ? roster.readers : roster.writers);
  if (request == any && has_registers_ && roster.readers.size() > 1)
    servers |= node_set(run_, roster.readers);
  if (servers.count() > 1) return servers;
  // Older runs have no roster, and a baseline may fail by chance. Where only the leader serves, no
  // node does so both just before and just after another.
  for (std::size_t node = 0; node < nodes_.size(); ++node)
    servers[node] = nodes_[node][request].shared_turns >= enough_shared_turns;
  return servers.count() > 1 && servers.count() + roster.witnesses >= nodes_.size() ? servers
                                                                                    : NodeSet();
}

}  // namespace clew
