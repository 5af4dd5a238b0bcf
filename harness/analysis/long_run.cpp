#include "harness/analysis/long_run.h"

#include <utility>

#include "checkers/oracles/final_read_scan.h"
#include "checkers/oracles/scanning_oracle.h"
#include "harness/analysis/power_promise.h"
#include "harness/analysis/run_end.h"
#include "harness/analysis/run_evidence.h"
#include "harness/fault_effects.h"

namespace clew {

// An oracle at work on a long run.
struct OracleTask {
  std::string_view name{};
  std::unique_ptr<Oracle> oracle{};
  std::unique_ptr<VerdictScan> scan{};  // Null for an EvidenceOracle.

  std::optional<Verdict> verdict(const History& outline, const RunEvidence& evidence) const {
    return scan ? scan->verdict(outline) : oracle->check(outline, evidence);
  }
};

namespace {

OracleTask start_oracle(std::string_view name, const RunEvidence& evidence) {
  OracleTask task{.name = name, .oracle = oracle_named(name)};
  if (const auto* scanning = dynamic_cast<const ScanningOracle*>(task.oracle.get())) {
    task.scan = scanning->scan(evidence);
  } else if (dynamic_cast<const EvidenceOracle*>(task.oracle.get()) == nullptr) {
    throw NotStreamable("the oracle '" + std::string(name) + "' needs all of it at once");
  }
  return task;
}

// Whether its scan waits for the end of a run whose history is read meanwhile.
bool waits_for_evidence(std::string_view name) {
  const std::unique_ptr<Oracle> oracle = oracle_named(name);
  const auto* scanning = dynamic_cast<const ScanningOracle*>(oracle.get());
  // Only an EventOracle cannot look at the evidence, which is still empty, before its verdict.
  if (scanning == nullptr || dynamic_cast<const EventOracle*>(scanning) != nullptr) return false;
  if (scanning->needs() != ScanningOracle::Needs::evidence_and_outcomes)
    throw NotStreamable("the oracle '" + std::string(name) + "' needs the whole run");
  return true;
}

// What an oracle says of the events before `end`, by another pass.
Outcome outcome_until(Nanos end, std::string_view oracle, EventFile file,
                      const RunEvidence& evidence) {
  const OracleTask task = start_oracle(oracle, evidence);
  Scans scans(evidence.verbs);
  if (task.scan) scans.add(*task.scan);
  file.limits = {};
  std::unordered_map<std::int64_t, Op> open;  // At `end`, by process.
  Op last{.process = nemesis_process, .kind = Kind::info};
  const HistoryOutline outline = read_in_time_order(file, [&](const Op& op, const Op& invocation) {
    if (op.time < end) {
      scans.see(op, invocation);
      last.time = op.time;
    } else if (invocation.time < end) {
      open.emplace(op.process, invocation);
    }
  });
  for (const auto& [process, invocation] : open) scans.see_unanswered(invocation);
  for (const Op& invocation : outline.unanswered)
    if (invocation.time < end) scans.see_unanswered(invocation);
  const auto verdict = task.verdict(History({last}, outline.history), evidence);
  return verdict ? verdict->outcome : Outcome::valid;
}

std::vector<Verdict> oracle_verdicts(const std::vector<OracleTask>& tasks, const EventFile& file,
                                     const History& outline, const RunEvidence& evidence,
                                     const Results& results) {
  std::vector<Verdict> verdicts;
  for (const OracleTask& task : tasks) {
    std::optional<Verdict> verdict = task.verdict(outline, evidence);
    if (!verdict) continue;
    verdict->checker = task.name;
    if (verdict->outcome == Outcome::invalid && task.oracle->fails_if_writes_are_lost() &&
        results.promise.level == Guaranteed::lost_writes)
      verdict->by_promise = limit_to_majority_power_loss({}, results, [&](Nanos end) {
        return end == never ? Outcome::invalid : outcome_until(end, task.name, file, evidence);
      });
    verdicts.push_back(*std::move(verdict));
  }
  return verdicts;
}

}  // namespace

// For a finished run: borrow(), read(), finish(). For one that goes on, read() comes first.
class LongRunPass {
 public:
  LongRunPass(EventFile file, const Workload& workload, const LongCheckSizes& sizes,
              Nanos earliest_final_read)
      : file_(std::move(file)),
        grows_(file_.await_more != nullptr),
        check_(file_, results_, workload, sizes, file_.path.parent_path()),
        final_reads_(earliest_final_read) {}

  // Until the pass has ended: a night's faults are too many for copies.
  void borrow(Results& results, RunEvidence& evidence) {
    std::vector<FaultRecord> faults = std::exchange(results.faults, {});
    std::vector<Verb> verbs = std::move(results_.verbs);
    results_ = results;
    results_.verbs = std::move(verbs);
    results_.faults = std::move(faults);
    // The evidence dates log lines by `results`.
    for (const FaultRecord& fault : results_.faults)
      if (effects_of(fault).clock_skew) results.faults.push_back(fault);
    evidence_ = std::move(evidence);
  }
  void give_back(Results& results, RunEvidence& evidence) {
    results.faults = std::move(results_.faults);
    evidence = std::move(evidence_);
  }

  void read(const std::optional<std::string>& key) {
    std::vector<EventScan*> scans{&final_reads_};
    for (const std::string_view name : OracleRegistry::instance().ranked()) {
      if (key && oracle_named(name)->checks_system()) continue;
      oracles_.push_back(grows_ && waits_for_evidence(name) ? OracleTask{.name = name}
                                                            : start_oracle(name, evidence_));
      if (oracles_.back().scan) scans.push_back(oracles_.back().scan.get());
    }
    outline_ = &check_.read(scans, key);
    file_.await_more = nullptr;
  }

  Results finish(const StoredRun& run, const RunPhases& phases, const Limits& limits,
                 const std::stop_token& stop) {
    if (grows_) check_.replay_outcomes(start_waiting_oracles());
    if (outline_->cut) results_.warnings.emplace_back(cut_run_warning);
    add_run_end(evidence_, results_, phases, outline_->history, outline_->events,
                [&] { return final_reads_.coverage(phases.final_reads.value_or(never)); });
    check_.finish(limits, stop,
                  oracle_verdicts(oracles_, file_, outline_->history, evidence_, results_),
                  [&] { return logged_elections(run, evidence_.elected_words); });
    return std::move(results_);
  }

 private:
  std::vector<EventScan*> start_waiting_oracles() {
    std::vector<EventScan*> scans;
    for (OracleTask& task : oracles_) {
      if (task.oracle) continue;
      task = start_oracle(task.name, evidence_);
      scans.push_back(task.scan.get());
    }
    return scans;
  }

  EventFile file_;
  const bool grows_;
  Results results_;
  RunEvidence evidence_;
  LongCheck check_;
  FinalReadScan final_reads_;
  std::vector<OracleTask> oracles_;
  const HistoryOutline* outline_ = nullptr;
};

std::shared_ptr<LongRunPass> read_growing_run(EventFile file, const Workload& workload,
                                              const LongCheckSizes& sizes) {
  auto pass = std::make_shared<LongRunPass>(std::move(file), workload, sizes, Nanos{0});
  pass->read({});
  return pass;
}

void analyze_long_run(StoredRun& run, RunEvidence& evidence, const Workload& workload,
                      const Limits& limits, const std::stop_token& stop,
                      const std::optional<std::string>& key, const LongCheckSizes& sizes) {
  const std::optional<RunPhases> phases = read_phases(run.folder);
  if (!phases || !run.long_history) throw NotStreamable("an older version recorded it");
  std::shared_ptr<LongRunPass> pass = std::exchange(run.first_pass, nullptr);
  const bool is_read = pass && !key;
  if (!is_read)
    pass = std::make_shared<LongRunPass>(*run.long_history, workload, sizes,
                                         phases->final_reads.value_or(never));
  pass->borrow(run.results, evidence);
  try {
    if (!is_read) pass->read(key);
    run.results = pass->finish(run, *phases, limits, stop);
  } catch (...) {
    pass->give_back(run.results, evidence);
    throw;
  }
}

}  // namespace clew
