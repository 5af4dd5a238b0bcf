// Accounts for all that is abnormal and that no other check has reported.

#include <algorithm>

#include "checkers/oracles/fault_facts.h"
#include "checkers/oracles/scanning_oracle.h"
#include "harness/checks/exit_incident.h"
#include "harness/checks/stop_reasons.h"
#include "harness/net/protocol_error.h"
#include "harness/store/incident_journal.h"
#include "harness/systems/alarm_match.h"
#include "harness/util/excerpt.h"

namespace clew {
namespace {

constexpr const char* no_restart_anomaly = "no-restart";
constexpr const char* child_crash_anomaly = "child-crashed";

// Whether an oracle for that claim has not passed, for this node or for the whole cluster.
bool is_reported_under(std::string_view claim, const std::string& node, const RunEvidence& run) {
  const auto concerns = [&](const std::string& checker, const std::string& other) {
    return oracle_named(checker)->claim() == claim &&
           (node.empty() || other.empty() || other == node);
  };
  return std::ranges::any_of(run.findings,
                             [&](const auto& it) { return concerns(it.checker, it.node); }) ||
         std::ranges::any_of(run.verdicts, [&](const Verdict& it) {
           return it.outcome != Outcome::valid &&
                  concerns(it.checker, it.onset.value_or(Onset{}).node);
         });
}

// Then the panic stands for it, and one waiver covers both.
bool follows_panic(const ServerExit& exit, const RunEvidence& run) {
  constexpr Nanos polling_lag = std::chrono::seconds(2);
  if (exit.survived_alarm) return false;
  if (const Alarm* alarm = alarm_in(exit.last_words, run.alarms);
      alarm != nullptr && alarm->of_data)
    return is_reported_under(claim_name::health, exit.node, run);
  return !run.alarms.empty() &&
         std::ranges::any_of(run.records.all<PanicTime>(), [&](const PanicTime& panic) {
           return panic.node == exit.node && panic.time >= exit.started &&
                  panic.process_start < exit.time &&
                  std::chrono::abs(panic.time - exit.time) <= polling_lag;
         });
}

class IncidentScan final : public OracleScan {
 public:
  explicit IncidentScan(const RunEvidence& run) : run_(run) {}

  void see(const ClientEvent& event) override {
    const Op& op = event.op;
    const bool is_of_client = op.error.ends_with(client_was_replaced);
    if (!is_of_client && (op.error.empty() || !is_malformed(op.error))) return;
    seen_.add(incident_finding(
        {is_of_client ? Incident::Kind::broken_client : Incident::Kind::bad_response, op.time,
         op.node, op.error},
        "",
        "a client of " + op.node + " got '" + excerpt(op.error, 200) + "' at " +
            format_duration(op.time)));
  }

  std::optional<Observation> observe(const History& /*outline*/) override {
    for (const ServerExit& exit : run_.records.all<ServerExit>())
      if (!is_crash(exit) && !follows_panic(exit, run_)) seen_.add(finding_of(exit));
    for (const Incident& incident : run_.records.all<Incident>()) add_unless_reported(incident);
    // A run that was cut short leaves faults in force, and is no pass anyway.
    for (const FaultRecord& fault : run_.faults)
      if (run_.why_incomplete.empty() && (is_unsettled_change(fault) || is_unhealed(fault)))
        add_unless_reported(
            {Incident::Kind::failed_fault, fault.healing, "",
             fault.id + " " + (fault.error.empty() ? "was not healed" : fault.error)});
    return std::move(seen_);
  }

 private:
  // If it ends its server, as under a wrapper script, that exit stands for it.
  void add_child_crash(Incident crash) {
    if (std::ranges::any_of(run_.records.all<ServerExit>(), [&](const ServerExit& exit) {
          return exit.node == crash.node && is_crash(exit) && exit.time >= crash.time &&
                 exit.time - crash.time <= std::chrono::seconds(2);
        }))
      return;
    if (!crash.named_reasons) crash.named_reasons = errors_in(crash.text);  // Of 0.6.0.
    seen_.add(incident_finding(
        crash, child_crash_anomaly,
        "on " + crash.node + " " + crash.text + " after " + format_duration(crash.time)));
  }

  void add_unless_reported(const Incident& incident) {
    using enum Incident::Kind;
    if (incident.kind == crash || incident.kind == bus_error || incident.kind == abort)
      return add_child_crash(incident);
    const bool is_dead = incident.kind == failed_start;
    if ((is_dead || incident.kind == silence || incident.kind == failed_fault) &&
        is_reported_under(claim_name::progress, incident.node, run_))
      return;
    OracleFinding finding =
        incident_finding(incident, is_dead ? no_restart_anomaly : "", incident.text);
    finding.is_consequence = is_dead;
    seen_.add(std::move(finding));
  }

  const RunEvidence& run_;
  Observation seen_{};
};

struct IncidentOracle final : ScanningOracle {
  static constexpr std::string_view name = "incidents";
  static constexpr std::string_view summary =
      "every other abnormal event, such as an exit or an outage, is tolerated by a named rule";
  static constexpr int rank = 15;  // After the oracles whose verdicts it reads.

  std::unique_ptr<OracleScan> scan(const RunEvidence& run) const override {
    return std::make_unique<IncidentScan>(run);
  }
  Needs needs() const override { return Needs::evidence_and_outcomes; }
  std::string_view part_of() const override { return "server-health"; }
  std::string_view headline(const Verdict& invalid) const override {
    if (invalid.anomaly == child_crash_anomaly) return "A SERVER'S CHILD PROCESS CRASHED";
    return invalid.anomaly == exited_anomaly ? "A SERVER EXITED" : "A SERVER DOES NOT START AGAIN";
  }
  const char* claim() const override { return claim_name::health; }
};

const Register<Oracle, IncidentOracle> incident_oracle_registered;

}  // namespace
}  // namespace clew
