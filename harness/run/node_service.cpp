#include "harness/run/node_service.h"

#include <algorithm>

#include "harness/fault_effects.h"

namespace clew {

void NodeService::see(const Op& op) {
  if (op.process < 0 || op.kind == Kind::invoke) return;
  // A stuck node may still serve a watch of its old events.
  const auto verb = std::ranges::find(verbs_, op.f, &Verb::name);
  if (verb == verbs_.end() || !(verb->changes || verb->shows)) return;
  const std::lock_guard lock(mutex_);
  Served& served = nodes_[op.node];
  if (op.kind != Kind::ok) return;
  const std::size_t kind = verb->changes ? 1 : 0;
  served.last.at(kind) = op.time;
  if (!had_fault_) served.at_first.at(kind) = true;
}

void NodeService::see(const FaultRecord& fault) {
  if (fault.applied == never) return;
  const std::lock_guard lock(mutex_);
  had_fault_ = true;
  if (fault.healing == never || !effects_of(fault).restarts_servers) return;
  for (const std::string& server : nodes_hit(fault.hit))
    if (const auto node = nodes_.find(server); node != nodes_.end()) {
      node->second.restarted = fault.healing;
      node->second.start_due = fault.healing + slowest_start_;
    }
}

bool NodeService::lacks(const Served& served, std::size_t kind, Nanos since) const {
  return served.last.at(kind) < since && std::ranges::all_of(nodes_, [kind](const auto& each) {
           return each.second.at_first.at(kind);
         });
}

bool NodeService::all_served_at_first(std::size_t nodes) const {
  const std::lock_guard lock(mutex_);
  return nodes_.size() == nodes && std::ranges::all_of(nodes_, [](const auto& each) {
           return each.second.at_first == std::array{true, true};
         });
}

bool NodeService::all_read_since(Nanos time) const {
  const std::lock_guard lock(mutex_);
  return std::ranges::none_of(nodes_,
                              [&](const auto& each) { return lacks(each.second, 0, time); });
}

std::vector<std::string> NodeService::silent_since(Nanos time) const {
  const std::lock_guard lock(mutex_);
  std::vector<std::string> silent;
  for (const auto& [node, served] : nodes_)
    if (lacks(served, 0, time) || lacks(served, 1, time)) silent.push_back(node);
  return silent;
}

bool NodeService::is_starting(const std::string& node, Nanos now) const {
  const std::lock_guard lock(mutex_);
  return nodes_.at(node).is_starting(now);
}

bool NodeService::is_any_starting(Nanos now) const {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(nodes_,
                             [now](const auto& each) { return each.second.is_starting(now); });
}

}  // namespace clew
