#include "harness/analysis/long_run.h"

#include "checkers/oracles/final_read_scan.h"
#include "checkers/oracles/scanning_oracle.h"
#include "harness/analysis/power_promise.h"
#include "harness/analysis/run_end.h"
#include "harness/analysis/run_evidence.h"

namespace clew {
namespace {

// An oracle at work on a long run.
struct OracleTask {
  std::string_view name{};
  std::unique_ptr<Oracle> oracle{};
  std::unique_ptr<VerdictScan> scan{};  // Null for an EvidenceOracle.

  std::optional<Verdict> verdict(const History& outline, const RunEvidence& evidence) const {
    return scan ? scan->verdict(outline) : oracle->check(outline, evidence);
  }
};

OracleTask start_oracle(std::string_view name, const RunEvidence& evidence) {
  OracleTask task{.name = name, .oracle = oracle_named(name)};
  if (const auto* scanning = dynamic_cast<const ScanningOracle*>(task.oracle.get())) {
    task.scan = scanning->scan(evidence);
  } else if (dynamic_cast<const EvidenceOracle*>(task.oracle.get()) == nullptr) {
    throw NotStreamable("the oracle '" + std::string(name) + "' needs all of it at once");
  }
  return task;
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

void analyze_long_run(StoredRun& run, RunEvidence evidence, const Workload& workload,
                      const Limits& limits, const std::stop_token& stop,
                      const std::optional<std::string>& key, const LongCheckSizes& sizes) {
  const std::optional<RunPhases> phases = read_phases(run.folder / phases_file);
  if (!phases || !run.long_history) throw NotStreamable("an older version recorded it");
  const EventFile& file = *run.long_history;
  Results results = run.results;
  LongCheck check(file, results, workload, sizes, run.folder);
  FinalReadScan final_reads(phases->final_reads.value_or(never));
  std::vector<EventScan*> scans{&final_reads};
  std::vector<OracleTask> oracles;
  for (const std::string_view name : OracleRegistry::instance().ranked()) {
    if (key && oracle_named(name)->checks_system()) continue;
    oracles.push_back(start_oracle(name, evidence));
    if (oracles.back().scan) scans.push_back(oracles.back().scan.get());
  }

  const HistoryOutline& outline = check.read(scans, key);
  if (outline.cut) results.warnings.emplace_back(cut_run_warning);
  add_run_end(evidence, results, *phases, outline.history, outline.events,
              [&] { return final_reads.coverage(); });
  check.finish(limits, stop, oracle_verdicts(oracles, file, outline.history, evidence, results),
               [&] { return logged_elections(run, evidence.elected_words); });
  run.results = std::move(results);
}

}  // namespace clew
