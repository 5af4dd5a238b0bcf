#include "checkers/oracles/progress.h"

#include <algorithm>

#include "checkers/oracles/connectivity.h"
#include "checkers/oracles/excuses.h"
#include "checkers/oracles/majority_progress.h"
#include "checkers/oracles/overload.h"
#include "checkers/oracles/scanning_oracle.h"
#include "harness/fault_effects.h"

namespace clew {
namespace {

constexpr std::size_t most_named = 6;

struct Changes final : EventScan {
  Nanos acknowledged = never;  // The last one.
  Nanos last_try{};
  std::size_t since = 0;  // Asked for after that.

  void see(const ClientEvent& event) override {
    if (!event.changes) return;
    last_try = event.op.time;
    if (event.op.kind == Kind::invoke) ++since;
    if (event.op.kind != Kind::ok) return;
    acknowledged = event.op.time;
    since = 0;
  }
};

// "kill#1, partition#2 and 3 others"
std::string names_of(const std::vector<FaultRecord>& faults) {
  std::string names;
  std::size_t count = 0;
  for (const FaultRecord& fault : faults)
    if (fault.applied != never && !effects_of(fault).observes_only && ++count <= most_named)
      names += (names.empty() ? "" : ", ") + fault.id;
  if (count > most_named) names += " and " + std::to_string(count - most_named) + " more";
  return names;
}

std::optional<Verdict> check_recovery(const Changes& found, const std::vector<FaultRecord>& faults,
                                      std::size_t nodes) {
  if (found.acknowledged == never) return std::nullopt;
  Nanos healed{};
  for (const FaultRecord& fault : faults) {
    if (fault.healed != never) healed = std::max(healed, fault.healed);
    // It is in force still: the run was cut short, or this is what excuses the system.
    if (fault.healed == never && fault.applied != never) healed = std::max(healed, fault.applied);
  }
  Verdict verdict{.checker = "progress"};
  if (found.acknowledged >= healed && found.last_try - found.acknowledged < progress_limit) {
    verdict.reason = "writes succeed after the last heal";
    return verdict;
  }
  const Nanos silent_since = std::max(healed, found.acknowledged);
  if (found.last_try - silent_since < progress_limit) return std::nullopt;
  const std::string done = names_of(faults);
  verdict.reason = "Writes stopped succeeding: the last one did after " +
                   format_duration(found.acknowledged) + ", " + std::to_string(found.since) +
                   " were attempted since, and for the last " +
                   format_duration(found.last_try - silent_since) + " no fault was active" +
                   (done.empty() ? "" : "; before that: " + done);
  verdict.onset = Onset{.last_good = found.acknowledged, .first_symptom = silent_since};
  verdict.cause = excuse_for_silence(faults, nodes);
  if (verdict.cause.empty()) {
    verdict.outcome = Outcome::invalid;
    verdict.anomaly = "no-recovery";
  } else {
    verdict.outcome = Outcome::unknown;
    verdict.cause = {"no-recovery", "no recovery: " + verdict.cause + ", which may be the reason"};
  }
  return verdict;
}

class ProgressScan final : public VerdictScan {
 public:
  explicit ProgressScan(const RunEvidence& run) : run_(run), majority_(run.faults, run.nodes) {}

  void see(const ClientEvent& event) override {
    if (!event.changes) return;
    majority_.see(event);
    changes_.see(event);
    silences_.see(event);
  }
  std::optional<Verdict> verdict(const History& outline) override {
    auto verdict = majority_.verdict(outline);
    if (auto after = check_recovery(changes_, run_.faults, run_.nodes.size()))
      if (!verdict || after->outcome == Outcome::invalid) verdict = std::move(after);
    return excuse_by_overload(std::move(verdict), silences_.found(), run_.cpu_waits);
  }

 private:
  const RunEvidence& run_;
  MajorityProgress majority_;
  Changes changes_;
  Silences silences_{connectivity_limit};
};

struct ProgressOracle final : ScanningOracle {
  static constexpr std::string_view name = "progress";
  static constexpr std::string_view summary =
      "liveness: writes succeed with any connected majority, and after the last heal";
  static constexpr int rank = 1;

  std::unique_ptr<VerdictScan> scan(const RunEvidence& run) const override {
    return std::make_unique<ProgressScan>(run);
  }
  Needs needs() const override { return Needs::evidence_and_outcomes; }
  std::string_view headline(const Verdict& invalid) const override {
    return invalid.anomaly == "no-progress" ? "MAKES NO PROGRESS" : "DOES NOT RECOVER";
  }
  const char* claim() const override { return claim_name::progress; }
};

const Register<Oracle, ProgressOracle> progress_oracle_registered;

}  // namespace

std::optional<Verdict> judge_progress(const History& history,
                                      const std::vector<FaultRecord>& faults, std::size_t nodes,
                                      const std::function<bool(const std::string&)>& changes) {
  Changes found;
  Scans(changes, found).see_all(history);
  return check_recovery(found, faults, nodes);
}

}  // namespace clew
