#include "harness/checks/replicas/replica_reads.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "checkers/oracles/duties.h"
#include "harness/checks/check.h"
#include "harness/checks/replicas/equal_members.h"
#include "harness/checks/replicas/replicas.h"

namespace clew {
namespace {

std::string describe_divergence(const Examination& examination, const Divergence& divergence) {
  constexpr std::size_t max_shown = 4;
  std::string expected;
  for (std::size_t i = 0; i < std::min(divergence.expected.size(), max_shown); ++i)
    expected += (i == 0 ? "" : " or ") + to_text(divergence.expected[i]);
  if (divergence.expected.size() > max_shown)
    expected += " or one of " + std::to_string(divergence.expected.size() - max_shown) + " more";
  return "Replica divergence after " + format_duration(examination.time) + ": " + examination.node +
         (examination.method == "leader-read" ? ", as the leader," : ", though up to date,") +
         " holds " + to_text(divergence.held) + " for " + divergence.key +
         (examination.group.empty() ? "" : " of group " + examination.group) + ", expected " +
         expected;
}

// Nothing where whole nodes were examined.
void cover_groups(const RunEvidence& run, Coverage& coverage) {
  std::set<std::pair<std::string, std::string>> examined;  // Groups and nodes.
  for (const SeenState& it : run.members)
    if (it.state.error.empty()) examined.emplace(it.group, it.node);
  for (const Examination& it : run.records.all<Examination>())
    if (it.keys > 0) examined.emplace(it.group, it.node);
  if (examined.empty() || examined.begin()->first.empty()) return;
  std::size_t all = 0, missed = 0;
  for (const std::string& group : run.groups.names()) {
    const auto known = run.groups.replicas_between(group, never, never);
    for (const std::string& node : known.empty() ? store_node_names(run) : known.back()) {
      ++all;
      missed += examined.contains({group, node}) ? 0U : 1U;
    }
  }
  if (missed > 0)
    coverage.untested.push_back(
        {.what = "the data on " + std::to_string(missed) + " of " + std::to_string(all) +
                 " replicas of groups",
         .why = "they were not examined in time",
         .enable = run.is_toml_system && run.members.empty() ? "[state] with {group}" : ""});
}

struct ReplicasOracle final : EvidenceOracle, Check {
  static constexpr std::string_view name = "replicas";
  static constexpr std::string_view summary =
      "replicas do not diverge: a read from each replica returns the values that were written";
  static constexpr int rank = 9;

  // The history may be only the part before a power loss.
  std::optional<Observation> observe(const History& history,
                                     const RunEvidence& run) const override {
    std::vector<Examination> examinations = run.records.all<Examination>();
    if (examinations.empty()) return std::nullopt;
    Nanos end{};
    for (const Op& op : history.ops()) end = std::max(end, op.time);
    std::erase_if(examinations, [&](const Examination& each) { return each.last_event > end; });
    return check_replica_reads(examinations);
  }

  // Also for the comparison of state hashes.
  void cover(const RunEvidence& run, Coverage& coverage) const override {
    const std::vector<std::string> nodes = store_node_names(run);
    if (nodes.size() < 2) return;
    std::map<std::string, std::uint64_t> counts = count_comparisons(run.members);
    std::map<std::string, std::string> errors;
    for (const SeenState& seen : run.members) errors[seen.node] = seen.state.error;
    for (const Examination& examination : run.records.all<Examination>()) {
      if (examination.keys > 0) ++counts[examination.node];
      errors[examination.node] = examination.error;
    }
    std::uint64_t total = 0;
    for (const auto& [node, count] : counts) total += count;
    coverage.situations.push_back(
        {.name = "replica-examined", .what = "a replica's data is examined", .count = total});
    const std::string enable =
        run.is_toml_system && run.members.empty()
            ? (has_registers(run.verbs) ? "[state] or [client.local-read]" : "[state]")
            : "";
    if (errors.empty()) {
      coverage.untested.push_back(
          {.what = "the data on each replica",
           .why = has_registers(run.verbs)
                      ? "no state hash or local read was available, and no node was made leader"
                      : "no state hash was available, and the workload has no registers to read",
           .enable = enable});
      return;
    }
    cover_groups(run, coverage);
    for (const std::string& node : nodes)
      if (!counts.contains(node))
        coverage.untested.push_back(
            {.what = "the data on " + node,
             .why = errors[node].empty() ? "the run ended before it was examined" : errors[node],
             .enable = enable});
  }

  std::string_view headline(const Verdict& /*invalid*/) const override {
    return "REPLICAS DIVERGED";
  }
  bool fails_if_writes_are_lost() const override { return true; }
  const char* claim() const override { return claim_name::convergence; }
  std::unique_ptr<Probe> probe(LiveRun& run) const override {
    return std::make_unique<Replicas>(run);
  }
};

const Register<Oracle, ReplicasOracle> replicas_oracle_registered;

}  // namespace

std::optional<Observation> check_replica_reads(const std::vector<Examination>& examinations) {
  std::map<std::string, Nanos> last_correct;
  std::int64_t keys = 0;
  for (const Examination& examination : examinations) {
    if (!examination.divergence) {
      if (examination.keys > 0) last_correct[examination.node] = examination.time;
      keys += examination.keys;
      continue;
    }
    const auto before = last_correct.find(examination.node);
    return observation_of(
        {.anomaly = "replica-diverged",
         .sentence = describe_divergence(examination, *examination.divergence) +
                     (before == last_correct.end()
                          ? "; it had not been examined before"
                          : "; it last passed a check after " + format_duration(before->second)),
         .onset = {.last_good = before == last_correct.end() ? Nanos{0} : before->second,
                   .first_symptom = examination.time,
                   .node = examination.node,
                   .group = examination.group},
         .may_come_from_lost_writes = true});
  }
  if (last_correct.empty()) return std::nullopt;
  return Observation{std::to_string(last_correct.size()) +
                     (last_correct.size() == 1 ? " replica" : " replicas") +
                     " held the expected values in " + std::to_string(keys) + " reads"};
}

}  // namespace clew
