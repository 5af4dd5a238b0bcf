// Liveness of each node: a majority hides a node that never rejoins from every other check.

#include <algorithm>

#include "checkers/oracles/duty_scan.h"
#include "checkers/oracles/fault_facts.h"
#include "checkers/oracles/scanning_oracle.h"
#include "harness/fault_state/round_step.h"
#include "harness/verbs.h"

namespace clew {
namespace {

constexpr const char* node_stall_anomaly = "node-stall";

// No verdict unless it is violated: most runs do not wait long enough to fail it.
class RejoinScan final : public DutyScan {
 public:
  using DutyScan::DutyScan;

 private:
  std::optional<OracleFinding> finding_for(const Stall& missed) const override {
    if (missed.scope == Stall::Scope::route && run_.knows_all_faults) return dead_route(missed);
    if (missed.scope != Stall::Scope::node) return std::nullopt;
    const Duty& duty = missed.duty;
    const bool had_fault = std::ranges::any_of(run_.faults, [&](const FaultRecord& it) {
      return !was_left_out(it) && std::min({it.due, it.applied, it.healed}) < duty.to;
    });
    const bool is_lasting = had_fault && duty.faults.empty() && is_never_cured(missed);
    if (!is_lasting && !run_.knows_all_faults) return std::nullopt;
    return OracleFinding{OracleFinding::Kind::node_stall,
                         is_lasting ? no_rejoin_anomaly : node_stall_anomaly,
                         (is_lasting ? no_rejoin(missed) : node_stall(missed)) + "; demanded of " +
                             missed.node + " within " + format_duration(missed.limit) +
                             ", since it served beside other nodes before the first fault",
                         {.last_good = std::max(missed.last_success, Nanos{0}),
                          .first_symptom = duty.from,
                          .node = missed.node}};
  }

  static OracleFinding dead_route(const Stall& missed) {
    return {OracleFinding::Kind::node_stall,
            node_stall_anomaly,
            node_stall(missed) + "; demanded of " + missed.node + " within " +
                format_duration(missed.limit) +
                ", since it served other groups, and nodes shared the requests of a group before "
                "the first fault",
            {.first_symptom = missed.duty.from, .node = missed.node, .group = missed.group}};
  }

  // By the node itself. A write or a restart by clew may have cured it.
  bool is_never_cured(const Stall& missed) const {
    const auto restores_it = [&](const FaultRecord& it) {
      return step_of(it).scenario == restore_round && it.due > missed.duty.from &&
             it.due <= missed.served_again;
    };
    return (missed.is_last && missed.served_again == never) || missed.duty.write_pause != nullptr ||
           std::ranges::any_of(run_.faults, restores_it);
  }

  static std::string no_rejoin(const Stall& missed) {
    const FaultRecord* pause = missed.duty.write_pause;
    return missed.node + " did not rejoin: it served its last " + missed.what + " after " +
           format_duration(std::max(missed.last_success, Nanos{0})) + ", and " +
           format_duration(missed.length()) + " after the last heal it still failed ('" +
           missed.error + "') while other nodes served" +
           (pause == nullptr ? "" : " and writes were paused (" + pause->id + ")");
  }

  static std::string node_stall(const Stall& missed) {
    return missed.node + " served no " + missed.unserved() + " for " +
           format_duration(missed.length()) + " from " + format_duration(missed.duty.from) +
           " on ('" + missed.error + "'), though no fault " +
           (missed.duty.faults.empty() ? "was active" : "affected it") + " and other nodes served" +
           (missed.served_again == never
                ? ""
                : "; it served again at " + format_duration(missed.served_again));
  }
};

struct RejoinOracle final : ScanningOracle {
  static constexpr std::string_view name = "rejoin";
  static constexpr std::string_view summary =
      "every node serves requests while no fault affects it";
  static constexpr int rank = 6;

  std::unique_ptr<OracleScan> scan(const RunEvidence& run) const override {
    return std::make_unique<RejoinScan>(run);
  }
  Needs needs() const override { return Needs::evidence_and_outcomes; }
  void cover(const RunEvidence& run, Coverage& coverage) const override {
    if (run.nodes.size() < 2) return;
    const Roster& roster = roster_of(run);
    if (!run.knows_all_faults)
      coverage.untested.push_back(
          {"outages of single nodes", "others run this cluster, and may have injected faults"});
    else if (roster.writers.size() == 1)
      coverage.untested.push_back({"outages of single nodes",
                                   roster.readers.size() > 1 && has_registers(run.verbs)
                                       ? "only one node took writes, so the others owe only reads"
                                       : "only one node served clients, so the others need not"});
    const auto lacks_replicas = [&](const std::string& group) {
      return run.groups.replicas_between(group, {}, never).empty();
    };
    if (!run.groups.empty() && (!has_registers(run.verbs) || run.groups.count_keys().empty() ||
                                std::ranges::any_of(run.groups.names(), lacks_replicas)))
      coverage.untested.push_back(
          {"whether each node serves each group",
           "that needs a workload of registers, and the replicas and keys of the groups"});
  }
  std::string_view part_of() const override { return "progress"; }
  std::string_view headline(const Verdict& invalid) const override {
    return invalid.anomaly == node_stall_anomaly ? "A NODE STOPS SERVING"
                                                 : "A NODE DOES NOT REJOIN";
  }
  bool fails_if_writes_are_lost() const override { return true; }
  const char* claim() const override { return claim_name::progress; }
};

const Register<Oracle, RejoinOracle> rejoin_oracle_registered;

}  // namespace
}  // namespace clew
