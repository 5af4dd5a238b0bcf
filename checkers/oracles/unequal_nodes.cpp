#include "checkers/oracles/unequal_nodes.h"

#include <algorithm>
#include <cmath>

#include "checkers/oracles/stall_limit.h"
#include "harness/records/key_kinds.h"
#include "harness/redirect.h"
#include "harness/util/nearest.h"

namespace clew {
namespace {

constexpr double negligible_chance = 1e-6;
constexpr std::size_t least_equals = 2;  // One alone may be the leader.

}  // namespace

UnequalNodes::UnequalNodes(const RunEvidence& run)
    : run_(run),
      quiet_(run),
      last_success_(std::min(run.nodes.size(), NodeSet().size()), Nanos::min()) {}

void UnequalNodes::see(const ClientEvent& event) {
  const Op& op = event.op;
  if (op.kind == Kind::invoke || !roster_of(run_).has_equal_nodes) return;
  const auto node =
      static_cast<std::size_t>(std::ranges::find(run_.nodes, op.node) - run_.nodes.begin());
  if (node >= last_success_.size()) return;
  quiet_.advance_to(op.time);
  names_failed_conditions_ = names_failed_conditions_ || op.error == compare_failed;
  if (op.kind == Kind::ok) last_success_[node] = op.time;
  Operation& operation = operations_[op.f];
  if (operation.servers.count() == last_success_.size() || !is_owed(event)) return;

  const std::string no_group;
  const std::string& group =
      !run_.groups.empty() && is_of_one_key(op) ? run_.groups.group_of(op.key, op.time) : no_group;
  if (op.kind == Kind::ok) {
    operation.servers.set(node);
    operation.lacks.erase(node);
    ++operation.successes;
    operation.last_success.try_emplace(group, last_success_.size(), Nanos::min())
        .first->second[node] = op.time;
  }
  if (operation.servers[node])
    ++operation.tries;
  else if (std::min(event.invocation.time, last_success_[node]) >= quiet_.since())
    see_failure(op, node, operation, group);
}

// Whether several nodes serve such requests, and a failure cannot be the right response.
bool UnequalNodes::is_owed(const ClientEvent& event) const {
  const Op& op = event.op;
  const Roster& roster = roster_of(run_);
  const std::vector<std::string>& servers = event.changes ? roster.writers : roster.readers;
  if (servers.size() < least_equals || (!event.changes && !event.shows)) return false;
  if (op.kind == Kind::ok) return true;
  const bool is_conditional = event.changes && event.shows;
  const bool was_served_in_baseline =
      (op.f == "read" || op.f == "write") && contains(servers, op.node);
  return !was_served_in_baseline && !is_outside_model(op.f) && op.error != compare_failed &&
         !op.error.starts_with(redirected_to) &&
         (op.kind != Kind::fail || !is_conditional || (op.f == "cas" && names_failed_conditions_));
}

void UnequalNodes::see_failure(const Op& op, std::size_t node, Operation& operation,
                               const std::string& group) {
  const auto served = operation.last_success.find(group);
  if (served == operation.last_success.end()) return;
  const NodeSet equals = equals_of(op.node);
  const auto equals_served_since = [&](Nanos time) {
    std::size_t count = 0;
    for (std::size_t other = 0; other < last_success_.size(); ++other)
      if (equals[other] && served->second[other] >= time) ++count;
    return count >= least_equals;
  };
  if (!equals_served_since(Nanos{0})) return;

  Lack& lack = operation.lacks[node];
  FailingRequests& seen = lack.seen;
  if (lack.has_had_its_time && lack.is_proven) return;
  if (seen.errors == 0) seen = {.requests = {.node = op.node, .f = op.f}, .first_error = op.time};
  seen.tries = ++seen.errors;
  seen.error = op.error;
  seen.last_error = op.time;
  seen.quiet_since = quiet_.since();
  const Nanos overdue = op.time - quiet_.settled_at();
  if (overdue < Nanos{0}) return;
  const double share_of_failures =
      1 - static_cast<double>(operation.successes) / static_cast<double>(operation.tries + 1);
  const auto is_no_bad_luck = [&](std::size_t spare) {
    return seen.errors >= least_errors + spare &&
           std::pow(share_of_failures, static_cast<double>(seen.errors - spare)) <
               negligible_chance;
  };
  // Just after a heal, the leader may change.
  lack.is_proven =
      lack.is_proven || (is_no_bad_luck(0) && equals_served_since(quiet_.since() + notable_stall));
  lack.has_had_its_time = lack.has_had_its_time || overdue >= stall_limit ||
                          (overdue >= spare_time && is_no_bad_luck(spare_errors));
}

NodeSet UnequalNodes::equals_of(const std::string& node) const {
  for (const RosterRole& role : roster_of(run_).roles)
    if (contains(role.nodes, node)) return node_set(run_, role.nodes);
  return node_set(run_, run_.nodes);
}

// Each may serve less than the others, or nothing.
bool UnequalNodes::are_witnesses_enough() const {
  NodeSet lesser;
  for (std::size_t node = 0; node < last_success_.size(); ++node)
    lesser[node] = last_success_[node] == Nanos::min();
  for (const auto& [f, operation] : operations_)
    for (const auto& [node, lack] : operation.lacks)
      if (lack.seen.errors >= suspicious_errors) lesser.set(node);
  return lesser.count() <= roster_of(run_).witnesses;
}

bool UnequalNodes::is_undecided(Nanos now) const {
  for (const auto& [f, operation] : operations_)
    for (const auto& [node, lack] : operation.lacks)
      if (lack.seen.errors >= suspicious_errors && !lack.has_had_its_time &&
          now - longest_pause_of_load < std::max(lack.seen.last_error, quiet_.since()))
        return !are_witnesses_enough() && quiet_.lasts_at(now);
  return false;
}

std::vector<FailingRequests> UnequalNodes::findings() const {
  std::vector<FailingRequests> found;
  if (are_witnesses_enough()) return found;
  for (const auto& [f, operation] : operations_)
    for (const auto& [node, lack] : operation.lacks)
      if (lack.is_proven) found.push_back(lack.seen);
  return found;
}

}  // namespace clew
