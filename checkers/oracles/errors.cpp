// An error is no wrong response, and one success ends a stall. So a cluster that fails most of its
// requests, or a node that never serves one operation, passes every other check.

#include <algorithm>

#include "checkers/oracles/error_shares.h"
#include "checkers/oracles/scanning_oracle.h"
#include "checkers/oracles/unequal_nodes.h"
#include "harness/util/excerpt.h"

namespace clew {
namespace {

constexpr const char* unequal_node_anomaly = "unequal-node";

OracleFinding finding_of(const FailingRequests& seen, const char* anomaly, const std::string& what,
                         const std::string& advice) {
  const RequestClass& requests = seen.requests;
  return {
      .kind = requests.node.empty() ? OracleFinding::Kind::missed_service
                                    : OracleFinding::Kind::node_stall,
      .anomaly = anomaly,
      .sentence = what + " from " + format_duration(seen.first_error) + " on ('" +
                  excerpt(seen.error) + "'), in the end after " +
                  format_duration(seen.last_error - seen.quiet_since) + " without a fault; " +
                  advice,
      .onset = {.first_symptom = seen.first_error, .node = requests.node, .group = requests.group},
      .text = seen.error,
      .proven_at = seen.last_error,
      .from = std::max(seen.first_error, seen.quiet_since),
      .to = seen.last_error};
}

OracleFinding lasting_errors(const FailingRequests& seen) {
  const auto& [node, group, f] = seen.requests;
  return finding_of(seen, "lasting-errors",
                    std::to_string(seen.errors) + " of " + std::to_string(seen.tries) +
                        " requests" + (f.empty() ? "" : " to " + f) +
                        (group.empty() ? "" : " of group " + group) +
                        (node.empty() ? "" : " at " + node) + " got an undeclared error",
                    "if it is routine and such a request has no effect, declare it as `fail`");
}

OracleFinding unequal_node(const FailingRequests& seen) {
  return finding_of(seen, unequal_node_anomaly,
                    seen.requests.node + " never served a " + seen.requests.f +
                        ", which other nodes did: it failed " + std::to_string(seen.errors),
                    R"(if that is by design, write lacks = ["equal-nodes"] under [facts])");
}

// No verdict unless it is violated: a run lasts long enough only if it has such errors.
class ErrorScan final : public OracleScan {
 public:
  explicit ErrorScan(const RunEvidence& run) : run_(run), shares_(run), nodes_(run) {}

  void see(const ClientEvent& event) override {
    if (!run_.knows_all_faults) return;
    shares_.see(event);
    nodes_.see(event);
  }

  std::optional<Observation> observe(const History& /*outline*/) override {
    Observation seen;
    const std::vector<FailingRequests> shares = shares_.findings();
    for (const FailingRequests& it : shares)
      if (!is_reported_as_stall(it)) seen.add(lasting_errors(it));
    for (const FailingRequests& it : nodes_.findings())
      if (std::ranges::count(shares, it.requests, &FailingRequests::requests) == 0)
        seen.add(unequal_node(it));
    if (seen.findings.empty()) return std::nullopt;
    return seen;
  }

 private:
  // Such as a key that cannot be written. A waiver of that covers this only if no request
  // succeeded.
  bool is_reported_as_stall(const FailingRequests& seen) const {
    return (run_.waivers.issues.empty() || seen.errors == seen.tries) &&
           std::ranges::any_of(run_.verdicts, [&](const Verdict& it) {
             return it.outcome == Outcome::invalid && !it.by_promise &&
                    it.reason.find("'" + excerpt(seen.error) + "'") != std::string::npos;
           });
  }

  const RunEvidence& run_;
  ErrorShares shares_;
  UnequalNodes nodes_;
};

struct ErrorsOracle final : ScanningOracle {
  static constexpr std::string_view name = "errors";
  static constexpr std::string_view summary =
      "while no fault is active, no node, group or operation keeps giving undeclared errors, and "
      "each node serves what its equals serve";
  static constexpr int rank = 8;

  std::unique_ptr<OracleScan> scan(const RunEvidence& run) const override {
    return std::make_unique<ErrorScan>(run);
  }
  Needs needs() const override { return Needs::evidence_and_outcomes; }
  std::string_view headline(const Verdict& invalid) const override {
    return invalid.anomaly == unequal_node_anomaly ? "A NODE SERVES LESS THAN THE OTHERS"
                                                   : "REQUESTS KEEP FAILING";
  }
  const char* claim() const override { return claim_name::progress; }
};

const Register<Oracle, ErrorsOracle> errors_oracle_registered;

}  // namespace
}  // namespace clew
