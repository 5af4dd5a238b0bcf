// Liveness of each node: a majority hides a node that never rejoins from every other check.

#include <algorithm>
#include <map>
#include <set>

#include "checkers/oracles/excuses.h"
#include "checkers/oracles/node_stalls.h"
#include "checkers/oracles/overload.h"
#include "checkers/oracles/scanning_oracle.h"
#include "checkers/oracles/stall_limit.h"
#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"

namespace clew {
namespace {

struct RequestsAtNode {
  Nanos first_success = never, last_success{}, last_failure{};
  std::size_t failures = 0;  // Since the last success.
  std::string last_error{};
};

// No verdict unless it is violated: most runs do not wait long enough to fail it.
// No node has anything to rejoin before `resumed`.
// With `pause`, it checks the run up to the end of that pause of the writes. `until`: up to then.
std::optional<Verdict> check_rejoin(const std::map<std::string, RequestsAtNode>& nodes,
                                    const char* request, std::size_t least_failures,
                                    const RunEvidence& run, Nanos resumed,
                                    const FaultRecord* pause = nullptr, Nanos until = never) {
  Nanos first_fault = never, last_heal{};
  for (const FaultRecord& fault : run.faults) {
    if (fault.applied >= until) continue;
    first_fault = std::min(first_fault, fault.applied);
    if (pause == nullptr || fault.due < pause->healing)
      last_heal = std::max(last_heal, &fault == pause ? fault.applied : fault.healed);
  }
  if (first_fault == never || last_heal == never) return std::nullopt;
  // In some systems only the leader serves.
  const auto served_at_first = [&](const auto& it) {
    return it.second.first_success < first_fault;
  };
  if (!std::ranges::all_of(nodes, served_at_first)) return std::nullopt;
  std::vector<FaultRecord> so_far = run.faults;
  std::erase_if(so_far, [&](const FaultRecord& it) { return until != never && it.due >= until; });
  for (const auto& [node, service] : nodes) {
    const Nanos since = std::max({last_heal, resumed, service.last_success});
    const auto still_serves = [&](const auto& it) {
      return it.second.last_success > since + stall_limit;
    };
    if (service.last_failure < since + stall_limit || std::ranges::none_of(nodes, still_serves) ||
        service.failures < least_failures || is_excused_from_serving(node, so_far) ||
        was_overloaded(since, service.last_failure, run.cpu_waits))
      continue;
    return Verdict{
        .outcome = Outcome::invalid,
        .reason = node + " did not rejoin: it served its last " + request + " after " +
                  format_duration(service.last_success) + ", and " +
                  format_duration(service.last_failure - last_heal) +
                  " after the last heal it still failed ('" + service.last_error +
                  "') while other nodes served" +
                  (pause == nullptr ? "" : " and writes were paused (" + pause->id + ")"),
        .anomaly = "no-rejoin",
        .onset = Onset{.last_good = service.last_success, .first_symptom = since, .node = node}};
  }
  return std::nullopt;
}

class RejoinScan final : public VerdictScan {
 public:
  explicit RejoinScan(const RunEvidence& run) : run_(run), stalls_(run) {
    for (const FaultRecord& fault : run.faults) {
      if (fault.applied == never) continue;
      last_heal_ = std::max(last_heal_, fault.healed);
      if (effects_of(fault).pauses_writes) pauses_.emplace(fault.healing, &fault);
      if (step_of(fault).scenario == restore_round) restores_.insert(fault.due);
    }
  }

  void see(const ClientEvent& event) override {
    const Op& op = event.op;
    if (op.kind == Kind::invoke) return;
    stalls_.see(event);
    // The next write may cure the node.
    for (; !pauses_.empty() && pauses_.begin()->first <= op.time; pauses_.erase(pauses_.begin()))
      if (!earlier_)
        earlier_ = check_rejoin(reads_, "read", no_chance, run_, {}, pauses_.begin()->second);
    for (; !restores_.empty() && *restores_.begin() <= op.time; restores_.erase(restores_.begin()))
      if (!earlier_) earlier_ = check_all({}, *restores_.begin());
    if (resumed_ == Nanos{0} && event.changes && op.kind == Kind::ok && op.time >= last_heal_)
      resumed_ = op.time;
    count(op, nodes_[op.node]);
    if (!by_kind_ || !(event.changes || event.shows) || op.error == compare_failed) return;
    count(op, (event.changes ? writes_ : reads_)[op.node]);
  }
  std::optional<Verdict> verdict(const History& outline) override {
    if (earlier_) return earlier_;
    if (auto found = check_all(resumed_, never)) return found;
    return stalls_.verdict(outline);
  }

 private:
  static constexpr std::size_t no_chance = 20;  // So many failures in a row are no bad luck.

  std::optional<Verdict> check_all(Nanos resumed, Nanos until) const {
    if (auto found = check_rejoin(nodes_, "request", 1, run_, resumed, nullptr, until))
      return found;
    if (auto found = check_rejoin(reads_, "read", no_chance, run_, resumed, nullptr, until))
      return found;
    return check_rejoin(writes_, "write", no_chance, run_, resumed, nullptr, until);
  }

  static void count(const Op& op, RequestsAtNode& node) {
    if (op.kind == Kind::ok) {
      node.first_success = std::min(node.first_success, op.time);
      node.last_success = op.time;
      node.failures = 0;
    } else {
      node.last_failure = op.time;
      node.last_error = op.error;
      ++node.failures;
    }
  }

  const RunEvidence& run_;
  NodeStalls stalls_;
  // Elsewhere a write may fail for good reasons, such as a lock that another client holds.
  const bool by_kind_ = has_registers(run_.verbs);
  std::map<std::string, RequestsAtNode> nodes_, reads_, writes_;
  std::multimap<Nanos, const FaultRecord*> pauses_;  // Of the writes, by their end.
  std::set<Nanos> restores_;                         // Of nodes that the run found stuck.
  std::optional<Verdict> earlier_;
  Nanos last_heal_{}, resumed_{};  // The latter: the first acknowledged write since.
};

struct RejoinOracle final : ScanningOracle {
  static constexpr std::string_view name = "rejoin";
  static constexpr std::string_view summary =
      "liveness: every node serves while no fault is active";
  static constexpr int rank = 6;

  std::unique_ptr<VerdictScan> scan(const RunEvidence& run) const override {
    return std::make_unique<RejoinScan>(run);
  }
  Needs needs() const override { return Needs::evidence_and_outcomes; }
  void cover(const RunEvidence& run, Coverage& coverage) const override {
    if (!run.knows_all_faults && run.nodes.size() > 1)
      coverage.untested.push_back(
          {"stalls of single nodes", "others run this cluster, and may have injected faults"});
  }
  std::string_view headline(const Verdict& invalid) const override {
    return invalid.anomaly == node_stall_anomaly ? "A NODE STALLS" : "A NODE DOES NOT REJOIN";
  }
  bool fails_if_writes_are_lost() const override { return true; }
  const char* claim() const override { return claim_name::progress; }
};

const Register<Oracle, RejoinOracle> rejoin_oracle_registered;

}  // namespace
}  // namespace clew
