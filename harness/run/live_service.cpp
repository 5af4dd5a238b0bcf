#include "harness/run/live_service.h"

#include <algorithm>
#include <utility>

#include "checkers/oracles/stall_limit.h"
#include "harness/fault_effects.h"
#include "harness/util/excerpt.h"
#include "harness/util/nearest.h"
#include "harness/verbs.h"

namespace clew {
namespace {

// The checks must have seen all of the limit, and they count only up to the last failure.
bool has_had_its_time(const Stall& stall) {
  constexpr std::size_t more_tries = 5;
  return stall.length() >= stall.limit + std::chrono::seconds(3) &&
         stall.tries >= stall.least_tries + more_tries;
}

// It has outlasted its limit, although its requests may be too few for a finding.
bool is_overdue_outage(const Stall& stall) {
  if (stall.scope == Stall::Scope::group) return stall.is_missed_duty();
  return stall.scope == Stall::Scope::cluster && stall.tries >= 2 &&
         stall.length() >= notable_stall && stall.length() + stall.idle >= stall.limit;
}

std::string subject_of(const Stall& stall) {
  if (stall.scope == Stall::Scope::key) return "key " + stall.what + " got no write";
  if (stall.scope == Stall::Scope::group) return "group " + stall.what + " served no write";
  return (stall.node.empty() ? "the cluster" : stall.node) + " served no " + stall.unserved();
}

}  // namespace

LiveService::LiveService(std::vector<std::string> nodes, std::vector<Verb> verbs,
                         Nanos slowest_start)
    : run_{.nodes = std::move(nodes), .verbs = std::move(verbs)},
      slowest_start_(slowest_start),
      restarts_(run_.nodes.size()) {}

void LiveService::see(const Op& op) {
  if (op.process < 0) return;
  const std::lock_guard lock(mutex_);
  Op invocation{.time = op.time};
  if (op.kind == Kind::invoke) {
    const auto request = changes(run_.verbs, op.f) ? ServiceTracker::write
                         : shows(run_.verbs, op.f) ? ServiceTracker::read
                                                   : ServiceTracker::any;
    invoked_[op.process] = {op.time, request};
    last_request_.at(request) = op.time;
  } else if (const auto open = invoked_.extract(op.process)) {
    invocation.time = open.mapped().first;
    last_request_.at(open.mapped().second) = op.time;
  }
  if (op.kind == Kind::info && changes(run_.verbs, op.f)) last_unanswered_ = op.time;
  events_.see(op, invocation);
  for (const Stall& stall : tracker_.take_ended()) {
    if (is_overdue_outage(stall)) last_outage_ = stall.duty.from;
    note(stall, false);
  }
}

void LiveService::see(const FaultRecord& fault) {
  const std::lock_guard lock(mutex_);
  const auto known = std::find_if(run_.faults.rbegin(), run_.faults.rend(),
                                  [&](const FaultRecord& it) { return it.id == fault.id; });
  (known == run_.faults.rend() ? run_.faults.emplace_back() : *known) = fault;
  see_new_evidence();
  if (fault.applied == never || fault.healing == never || !effects_of(fault).restarts_servers)
    return;
  const std::vector<std::string> hit = nodes_hit(fault.hit);
  for (std::size_t node = 0; node < restarts_.size(); ++node)
    if (contains(hit, run_.nodes[node]))
      restarts_[node] = {fault.healing, fault.healing + slowest_start_};
}

void LiveService::see(const GroupReplicas& group) {
  const std::lock_guard lock(mutex_);
  run_.groups.add(group);
}

void LiveService::see(const KeyGroup& key) {
  const std::lock_guard lock(mutex_);
  run_.groups.add(key);
}

void LiveService::see(const LeaderSpan& leader) {
  const std::lock_guard lock(mutex_);
  run_.leaders.push_back(leader);
  run_.leaders.back().to = leader.from;
}

void LiveService::see_new_evidence() {
  error_shares_.see_new_evidence();
  unequal_nodes_.see_new_evidence();
}

bool LiveService::has_undecided_errors(Nanos now) const {
  return error_shares_.undecided_since(now) != never || unequal_nodes_.is_undecided(now);
}

Nanos LiveService::last_acknowledgement() const {
  const std::lock_guard lock(mutex_);
  return std::max(tracker_.last_write(), Nanos{-1});
}

Nanos LiveService::last_unanswered() const {
  const std::lock_guard lock(mutex_);
  return last_unanswered_;
}

bool LiveService::has_succeeded_since(Nanos time) const {
  const std::lock_guard lock(mutex_);
  return tracker_.last_write_request() > time;
}

Nanos LiveService::longest_outage() const {
  const std::lock_guard lock(mutex_);
  return std::max(progress_limit, roster_of(run_).start_time + progress_limit / 2);
}

Nanos LiveService::idle_time(Nanos now) const {
  const std::lock_guard lock(mutex_);
  return tracker_.idle_time(now);
}

bool LiveService::had_outage_between(Nanos from, Nanos to) const {
  const std::lock_guard lock(mutex_);
  const auto is_inside = [&](Nanos begin) { return from - notable_stall <= begin && begin < to; };
  return (last_outage_ >= Nanos{0} && is_inside(last_outage_)) ||
         std::ranges::any_of(tracker_.open(), [&](const Stall& it) {
           return is_overdue_outage(it) && is_inside(it.duty.from);
         });
}

// The load has long gone on without such requests, as with a --mix that has no reads.
bool LiveService::is_left_out(ServiceTracker::Request request) const {
  return request != ServiceTracker::any &&
         last_request_.at(request) + notable_stall < std::ranges::max(last_request_) &&
         std::ranges::none_of(invoked_,
                              [&](const auto& it) { return it.second.second == request; });
}

bool LiveService::lacks(std::size_t node, ServiceTracker::Request request, Nanos since) const {
  return std::max(tracker_.last_success(node, request), Nanos{0}) < since &&
         tracker_.servers_of(request)[node] && !is_left_out(request);
}

std::vector<std::string> LiveService::silent_since(Nanos time) const {
  const std::lock_guard lock(mutex_);
  std::vector<std::string> silent;
  for (std::size_t node = 0; node < run_.nodes.size(); ++node)
    if (lacks(node, ServiceTracker::read, time) || lacks(node, ServiceTracker::write, time))
      silent.push_back(run_.nodes[node]);
  return silent;
}

bool LiveService::all_read_since(Nanos time) const {
  const std::lock_guard lock(mutex_);
  for (std::size_t node = 0; node < run_.nodes.size(); ++node)
    if (lacks(node, ServiceTracker::read, time)) return false;
  return true;
}

bool LiveService::is_starting(std::size_t node, Nanos now) const {
  const auto [restart, due] = restarts_.at(node);
  return now < due && has_registers(run_.verbs) &&
         tracker_.last_success(node, ServiceTracker::any) < restart;
}

bool LiveService::is_starting(const std::string& node, Nanos now) const {
  const std::lock_guard lock(mutex_);
  return is_starting(
      static_cast<std::size_t>(std::ranges::find(run_.nodes, node) - run_.nodes.begin()), now);
}

bool LiveService::is_any_starting(Nanos now) const {
  const std::lock_guard lock(mutex_);
  for (std::size_t node = 0; node < run_.nodes.size(); ++node)
    if (is_starting(node, now)) return true;
  return false;
}

bool LiveService::is_any_overdue(Nanos now) const {
  const std::lock_guard lock(mutex_);
  for (std::size_t node = 0; node < run_.nodes.size(); ++node)
    if (now >= restarts_[node].second && lacks(node, ServiceTracker::any, restarts_[node].first))
      return true;
  return false;
}

bool LiveService::owes_service(Nanos time, Nanos now) const {
  if (now > time + longest_outage() + notable_stall) return false;
  const std::lock_guard lock(mutex_);
  const Duty duty = duties_between(run_, now, now).front();
  if (duty.majority.none() ||
      (now > time + notable_stall && std::ranges::any_of(tracker_.open(now), [](const Stall& it) {
         return it.is_last && has_had_its_time(it);
       })))
    return false;
  const bool has_writes = duty.write_pause == nullptr && tracker_.last_write() >= Nanos{0};
  if (has_writes && tracker_.last_write_request() < time) return true;
  for (std::size_t node = 0; node < run_.nodes.size(); ++node)
    if (duty.nodes[node] && (lacks(node, ServiceTracker::read, time) ||
                             (has_writes && lacks(node, ServiceTracker::write, time))))
      return true;
  return has_undecided_errors(now);
}

std::vector<NodeSet> LiveService::majorities_of(const std::vector<std::string>& groups,
                                                Nanos now) const {
  const std::lock_guard lock(mutex_);
  const Duty of_cluster = duties_between(run_, now, now).front();
  std::vector<NodeSet> majorities;
  for (const std::string& group : groups) {
    Duty duty = of_cluster;
    narrow_to_group({&duty, 1}, run_, group);
    majorities.push_back(duty.majority);
  }
  return majorities;
}

bool LiveService::has_failing_key(Nanos now) const {
  const std::lock_guard lock(mutex_);
  return tracker_.has_failing_key(now);
}

std::vector<std::pair<std::string, ServiceTracker::Request>> LiveService::failing_routes(
    std::size_t node) const {
  const std::lock_guard lock(mutex_);
  return tracker_.failing_routes(node);
}

Nanos LiveService::oldest_stall(Nanos now) const {
  const std::lock_guard lock(mutex_);
  if (tracker_.last_write() < Nanos{0}) return {};
  Nanos since = std::min(now, error_shares_.undecided_since(now));
  for (const Stall& stall : tracker_.open(now))
    // Under most faults only the longest limit applies, that of a connected majority.
    if (stall.is_last && (stall.duty.faults.empty() || stall.limit < progress_limit ||
                          stall.length() > progress_limit / 2))
      since = std::min(since, stall.duty.from);
  return since;
}

bool LiveService::awaits_service(Nanos time, Nanos now) const {
  const std::lock_guard lock(mutex_);
  if (has_undecided_errors(now)) return true;
  return std::ranges::any_of(tracker_.open(now), [&](const Stall& it) {
    if (it.what == "read" && is_left_out(ServiceTracker::read)) return false;
    return it.scope != Stall::Scope::cluster && it.is_last && it.duty.faults.empty() &&
           it.last_success < time && !has_had_its_time(it);
  });
}

std::vector<std::string> LiveService::stalled_nodes(Nanos now) const {
  const std::lock_guard lock(mutex_);
  std::vector<std::string> nodes;
  for (const Stall& it : tracker_.open(now))
    if (it.scope == Stall::Scope::node && it.is_last && it.duty.faults.empty() &&
        has_had_its_time(it))
      nodes.push_back(it.node);
  return nodes;
}

bool LiveService::has_lasting_errors() const {
  const std::lock_guard lock(mutex_);
  return error_shares_.has_decided_any();
}

void LiveService::note(const Stall& stall, bool is_over) {
  if (is_overdue_outage(stall) && !stall.is_missed_duty() && stall.duty.write_pause == nullptr &&
      stall.duty.network == nullptr)
    return incidents_.push_back(
        {Incident::Kind::silence, stall.duty.from, "",
         subject_of(stall) + " from " + format_duration(stall.duty.from) + " to " +
             format_duration(stall.duty.to) + ", but " + std::to_string(stall.tries) +
             " tries are too few to tell why; raise --rate, or --concurrency if requests hang"});
  // Where reads and writes are told apart, they report it.
  if (stall.length() < notable_stall || stall.tries < 2 || !stall.duty.faults.empty() ||
      (stall.scope == Stall::Scope::cluster && stall.duty.write_pause != nullptr &&
       !stall.is_missed_duty()) ||
      (stall.scope == Stall::Scope::node && stall.what == "request" && has_registers(run_.verbs)) ||
      (stall.scope > Stall::Scope::node && stall.tries < stall.least_tries / 2))
    return;
  // The cluster's own stall stands for those of its groups.
  if (stall.scope == Stall::Scope::group && !stall.is_missed_duty() &&
      last_cluster_stall_ >= stall.duty.from)
    return;
  if (stall.scope == Stall::Scope::cluster) last_cluster_stall_ = stall.duty.to;
  const bool is_short = !(is_over && stall.is_last) && !stall.is_missed_duty();
  incidents_.push_back({is_short ? Incident::Kind::short_stall : Incident::Kind::silence,
                        stall.duty.from, stall.node,
                        subject_of(stall) + " for " + format_duration(stall.length()) + " from " +
                            format_duration(stall.duty.from) + " on, with no fault active ('" +
                            excerpt(stall.error) + "')"});
}

std::vector<Incident> LiveService::take_incidents(bool is_over) {
  const std::lock_guard lock(mutex_);
  if (is_over)
    for (const Stall& stall : tracker_.open())
      // A key that the load has stopped writing cannot be decided.
      note(stall, stall.scope <= Stall::Scope::node);
  return std::exchange(incidents_, {});
}

}  // namespace clew
