#include "harness/run/open_stalls.h"

#include <algorithm>
#include <utility>

#include "checkers/oracles/stall_limit.h"
#include "harness/fault_effects.h"
#include "harness/util/excerpt.h"
#include "harness/verbs.h"

namespace clew {
namespace {

// The oracles must have seen all of their limit, and they count from the last heal or write.
constexpr Nanos decided_after = stall_limit + std::chrono::seconds(3);
// More than the rejoin check needs to rule out bad luck.
constexpr std::size_t decisive_failures = 25;
// After a longer time without a write, each node starts afresh.
constexpr Nanos shortest_cluster_outage = std::chrono::seconds(5);

}  // namespace

// Outside of registers a write may fail for good reasons, such as a lock that another client holds.
OpenStalls::OpenStalls(std::vector<Verb> verbs)
    : verbs_(std::move(verbs)),
      by_kind_(has_registers(verbs_)),
      kinds_{{{by_kind_ ? "read" : "request"}, {"write"}}} {}

// In some systems only the leader serves.
bool OpenStalls::OfKind::is_served_everywhere() const {
  constexpr int enough_turns = 3;
  return nodes.size() > 1 &&
         (std::ranges::all_of(nodes, [](const auto& it) { return it.second.served_at_first; }) ||
          std::ranges::all_of(
              nodes, [](const auto& it) { return it.second.shared_turns >= enough_turns; }));
}

void OpenStalls::add_failure(Requests& requests, const Op& op, Nanos earliest) {
  if (requests.failures++ == 0) requests.failing_since = earliest;
  requests.last_failure = op.time;
  requests.last_error = op.error;
}

void OpenStalls::see(const Op& op) {
  if (op.process < 0 || op.kind == Kind::invoke || op.error == compare_failed) return;
  const auto verb = std::ranges::find(verbs_, op.f, &Verb::name);
  // A stuck node may still serve a watch of its old events.
  if (verb == verbs_.end() || !(verb->changes || verb->shows)) return;
  if (verb->changes && op.kind == Kind::ok) {
    if (op.time - shortest_cluster_outage > writes_.failing_since) end_at_nodes(op.time);
    end(writes_, "", "write", op.time);
    writes_.last_success = op.time;
  } else if (verb->changes && in_force_.empty() && writes_.last_success != Nanos::min()) {
    add_failure(writes_, op, std::max(writes_.last_success, last_change_));
  }
  see_at_node(op, kinds_.at(by_kind_ && verb->changes ? 1 : 0));
}

void OpenStalls::see_at_node(const Op& op, OfKind& kind) {
  constexpr Nanos one_turn = std::chrono::seconds(2);
  Requests& node = kind.nodes[op.node];
  if (op.kind != Kind::ok) return add_failure(node, op, op.time);
  if (node.failures > 0) {
    if (!kind.is_served_everywhere()) node.failing_since = never;
    end(node, op.node, kind.name, op.time);
  }
  if (std::exchange(kind.last_to_serve, op.node) != op.node && in_force_.empty() &&
      node.last_success > std::max(op.time - one_turn, last_change_))
    ++node.shared_turns;
  node.last_success = op.time;
  node.served_at_first = node.served_at_first || !had_fault_;
}

void OpenStalls::see(const FaultRecord& fault, Nanos now) {
  if (fault.applied == never && fault.hit.is_nil()) return;
  end_at_nodes(now);
  end(writes_, "", "write", now);
  had_fault_ = true;
  last_change_ = now;
  if (fault.healed != never || !fault.error.empty()) return void(in_force_.erase(fault.id));
  const FaultEffects effects = effects_of(fault);
  in_force_[fault.id] = effects.partial_network || effects.pauses_writes;
}

void OpenStalls::forget(const std::string& node) {
  for (OfKind& kind : kinds_)
    if (const auto found = kind.nodes.find(node); found != kind.nodes.end()) {
      found->second.failing_since = never;
      found->second.failures = 0;
    }
}

void OpenStalls::end(Requests& requests, const std::string& node, const char* kind, Nanos time,
                     bool is_over) {
  const Nanos since = std::exchange(requests.failing_since, never);
  const std::size_t failures = std::exchange(requests.failures, 0);
  // A node is not to blame for an outage of the cluster.
  if (!node.empty()) time = std::min({time, writes_.failing_since, requests.last_failure});
  if (time - notable < since || failures < 2 || !in_force_.empty()) return;
  const bool is_short = !is_over && time - since < (node.empty() ? progress_limit : decided_after);
  ended_.push_back({is_short ? Incident::Kind::short_stall : Incident::Kind::silence, since, node,
                    (node.empty() ? "the cluster" : node) + " served no " + kind + " for " +
                        format_duration(time - since) + " from " + format_duration(since) +
                        " on, with no fault active ('" + excerpt(requests.last_error) + "')"});
}

void OpenStalls::end_at_nodes(Nanos time, bool is_over) {
  for (OfKind& kind : kinds_)
    for (auto& [name, node] : kind.nodes) {
      if (node.failures == 0) continue;
      if (!kind.is_served_everywhere()) node.failing_since = never;
      end(node, name, kind.name, time, is_over);
      // It goes on failing, but its time begins anew.
      node.failing_since = time;
      node.failures = 1;
    }
}

Nanos OpenStalls::oldest(Nanos now) const {
  Nanos since = std::max(writes_.last_success, last_change_);
  if (!in_force_.empty()) {
    // Under other faults only the longest limit applies, that of a connected majority.
    const bool must_serve =
        std::ranges::any_of(in_force_, [](const auto& it) { return it.second; });
    return must_serve || since < now - progress_limit / 2 ? since : now;
  }
  for (const OfKind& kind : kinds_)
    if (kind.is_served_everywhere())
      for (const auto& [name, node] : kind.nodes) since = std::min(since, node.failing_since);
  return since;
}

bool OpenStalls::awaits_node(Nanos time, Nanos now) const {
  const auto is_open = [&](const auto& it) {
    const Requests& node = it.second;
    return node.failures > 0 && node.last_success < time &&
           (node.failing_since > now - decided_after || node.failures < decisive_failures);
  };
  return std::ranges::any_of(kinds_, [&](const OfKind& kind) {
    return kind.is_served_everywhere() && std::ranges::any_of(kind.nodes, is_open);
  });
}

std::vector<Incident> OpenStalls::take(bool is_over) {
  if (is_over) {
    end_at_nodes(never, true);
    end(writes_, "", "write", writes_.last_failure, true);
  }
  return std::exchange(ended_, {});
}

}  // namespace clew
