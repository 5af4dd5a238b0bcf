// Crash consistency: a server must start from whatever a crash can leave on its disk.

#include <algorithm>

#include "harness/checks/check.h"
#include "harness/checks/crash_states/probe.h"
#include "harness/checks/crash_states/record.h"
#include "harness/known_issue.h"

namespace clew {
namespace {

struct CrashStatesOracle final : EvidenceOracle, Check {
  using enum CrashTrial::Result;

  static constexpr std::string_view name = "crash-states";
  static constexpr std::string_view summary =
      "a server can start from the data that a crash would have left on its disk";
  static constexpr int rank = 12;

  static std::size_t count(const std::vector<CrashTrial>& trials, CrashTrial::Result result) {
    return static_cast<std::size_t>(std::ranges::count(trials, result, &CrashTrial::result));
  }

  static Nanos last_start_before(const Onset& failure, const std::vector<CrashTrial>& trials) {
    Nanos last{};
    for (const CrashTrial& trial : trials)
      if (trial.result == started && trial.node == failure.node &&
          trial.time < failure.first_symptom)
        last = std::max(last, trial.time);
    return last;
  }

  std::optional<Observation> observe(const History& /*history*/,
                                     const RunEvidence& run) const override {
    const auto& trials = run.records.all<CrashTrial>();
    const std::size_t starts = count(trials, started);
    if (starts == 0) return std::nullopt;  // The server may be unable to run as a copy.
    Observation seen{"servers started from " + std::to_string(starts) + " of " +
                     std::to_string(trials.size()) + " crash states"};
    for (const CrashTrial& trial : trials) {
      if (trial.result != failed) continue;
      OracleFinding& finding = seen.findings.emplace_back(finding_of(trial));
      finding.onset.last_good = last_start_before(finding.onset, trials);
    }
    // A node that loses data comes before an empty one.
    std::stable_partition(seen.findings.begin(), seen.findings.end(),
                          [](const OracleFinding& it) { return it.onset.diagnosis.empty(); });
    return seen;
  }

  void cover(const RunEvidence& run, Coverage& coverage) const override {
    const auto& trials = run.records.all<CrashTrial>();
    if (trials.empty()) return;
    const std::size_t starts = count(trials, started);
    coverage.situations.insert(
        coverage.situations.begin(),
        {"crash-state", "a copy of a server starts from what a crash would have left", starts});
    if (starts == 0) {
      coverage.untested.push_back(
          {"crash states", "no isolated copy of a server started: " + trials.front().reason});
    } else if (const std::size_t open = count(trials, undecided); open > 0) {
      coverage.untested.push_back(
          {std::to_string(open) + " of " + std::to_string(trials.size()) + " crash states",
           "the first: " + std::ranges::find(trials, undecided, &CrashTrial::result)->reason});
    }
  }

  std::string_view headline(const Verdict& /*invalid*/) const override {
    return "A SERVER CANNOT RESTART AFTER A CRASH";
  }
  std::string_view setting() const override {
    return "in a copy of that node, with what a crash would have left on its disk";
  }
  bool fails_if_writes_are_lost() const override { return true; }
  const char* claim() const override { return claim_name::health; }
  // A node that had acknowledged nothing has lost nothing.
  const char* refuted_claim(const RuledFinding& finding) const override {
    return finding.signature.diagnosis == empty_node_diagnosis ? claim() : claim_name::recovery;
  }
  std::optional<CheckOption> option() const override {
    return {{.help = "check that the servers could restart after a crash, by starting copies of "
                     "them on the data that a crash would have left. auto does so in steered runs, "
                     "such as the default one, if the system promises durability",
             .subject = "crash states",
             .needs_lab_disks = true}};
  }
  std::unique_ptr<Probe> probe(LiveRun& run) const override {
    return std::make_unique<CrashStateCheck>(run);
  }
};

const Register<Oracle, CrashStatesOracle> crash_states_oracle_registered;

}  // namespace
}  // namespace clew
