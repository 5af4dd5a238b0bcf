// A server that crashes may log nothing, and its restart hides the crash from every other check.

#include "checkers/oracles/ledger.h"
#include "checkers/oracles/scanning_oracle.h"
#include "harness/checks/check.h"
#include "harness/checks/exit_incident.h"
#include "harness/checks/probe.h"

namespace clew {

void fields(JsonFields& json, ServerExit& it) {
  json("time", it.time)("node", it.node)("service", it.service)("ending", it.ending);
  json.optional("last_words", it.last_words, !it.last_words.empty())
      .optional("started", it.started);
  json.optional("last_line", it.last_line, !it.last_line.empty());
  json.optional("by_design", it.is_by_design, it.is_by_design);
  json.optional("site", it.site, !it.site.empty());
  json.optional("first_error", it.first_error, !it.first_error.empty());
  json.optional("named_reasons", it.named_reasons);
}

namespace {

const ProbeJournal<ServerExit> exit_journal("exits.jsonl");

class ExitProbe final : public Probe {
 public:
  using Probe::Probe;

  void on(const ServerExit& exit) override {
    run_.record(exit_journal, exit);
    const Incident incident = incident_of(exit);
    // A plain exit may turn out to belong to a panic that is waived.
    const Waivers& waivers = run_.setting.waivers;
    const bool may_be_waived = waivers.waive(crashed_anomaly, incident.text) ||
                               (!is_crash(exit) && !waivers.issues.empty());
    if (!may_be_waived &&
        run_.test_faults([&](const auto& faults) { return is_certain_finding(incident, faults); }))
      run_.found_violation();
  }
};

struct CrashOracle final : EvidenceOracle, Check {
  static constexpr std::string_view name = "crashes";
  static constexpr std::string_view summary = "no server crashes, unless a fault explains it";
  static constexpr int rank = 10;

  std::optional<Verdict> check(const History& /*history*/, const RunEvidence& run) const override {
    Ledger ledger(run);
    for (const ServerExit& exit : run.records.all<ServerExit>())
      if (is_crash(exit)) ledger.add(incident_of(exit), crashed_anomaly, exit_sentence(exit));
    std::optional<Verdict> verdict = ledger.verdict();
    if (verdict && ledger.findings() > 1)
      verdict->reason += "; " + std::to_string(ledger.findings()) + " crashes in all";
    return verdict;
  }
  std::string_view headline(const Verdict& /*invalid*/) const override {
    return "A SERVER CRASHED";
  }
  const char* claim() const override { return claim_name::health; }
  std::unique_ptr<Probe> probe(LiveRun& run) const override {
    return std::make_unique<ExitProbe>(run);
  }
};

const Register<Oracle, CrashOracle> crash_oracle_registered;

}  // namespace
}  // namespace clew
