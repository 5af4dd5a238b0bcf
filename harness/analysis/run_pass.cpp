#include "harness/analysis/run_pass.h"

#include <algorithm>

#include "checkers/ruling/verdict_of.h"
#include "harness/analysis/first_exception.h"
#include "harness/analysis/kept_observations.h"
#include "harness/analysis/run_end.h"
#include "harness/analysis/run_evidence.h"
#include "harness/analysis/shown_responses.h"
#include "harness/store/masked_run.h"

namespace clew {
namespace {

std::unique_ptr<OracleScan> scan_of(const Oracle& oracle, const RunEvidence& evidence) {
  const auto* scanning = dynamic_cast<const ScanningOracle*>(&oracle);
  return scanning == nullptr ? nullptr : scanning->scan(evidence);
}

}  // namespace

RunPass::RunPass(std::unique_ptr<HistorySource> source, bool of_the_system)
    : source_(std::move(source)) {
  for (const std::string_view name : OracleRegistry::instance().ranked()) {
    Task task{.name = name, .oracle = oracle_named(name)};
    const Oracle* oracle = task.oracle.get();
    if (oracle->checks_system() && !of_the_system) continue;
    if (const auto* of_events = dynamic_cast<const EventOracle*>(oracle))
      task.of_events = of_events->scan_events();
    if (!source_->is_whole() && dynamic_cast<const ScanningOracle*>(oracle) == nullptr &&
        dynamic_cast<const EvidenceOracle*>(oracle) == nullptr)
      throw NotStreamable("the oracle '" + std::string(name) + "' needs all of it at once");
    tasks_.push_back(std::move(task));
  }
}

void RunPass::follow() {
  for (const Task& task : tasks_)
    if (const auto* scanning = dynamic_cast<const ScanningOracle*>(task.oracle.get());
        scanning != nullptr && !task.of_events &&
        scanning->needs() != ScanningOracle::Needs::evidence_and_outcomes)
      throw NotStreamable("the oracle '" + std::string(task.name) + "' needs the whole run");
  read({}, nullptr, Nanos{0});
}

void RunPass::read(std::vector<EventScan*> scans, const Results* known, Nanos earliest_final_read) {
  scans.push_back(&final_reads_.emplace(earliest_final_read));
  for (const Task& task : tasks_)
    if (task.of_events) scans.push_back(task.of_events.get());
  outline_ = source_->read(scans, known);
}

void RunPass::finish(StoredRun& run, RunEvidence& evidence, const Limits& limits,
                     const std::stop_token& stop) {
  Results& results = run.results;
  const std::optional<RunPhases> phases = read_phases(run.folder);
  if (!phases && !source_->is_whole()) throw NotStreamable("an older version recorded it");
  results.final_reads_from = phases ? phases->final_reads.value_or(never) : never;
  std::vector<EventScan*> scans;
  for (Task& task : tasks_) {
    if (!task.of_events) task.with_evidence = scan_of(*task.oracle, evidence);
    if (task.with_evidence) scans.push_back(task.with_evidence.get());
  }
  if (outline_.history != nullptr)
    source_->replay_outcomes(scans, results);
  else
    read(scans, &results, results.final_reads_from);
  if (outline_.cut) results.warnings.emplace_back(cut_run_warning);
  add_run_end(evidence, run, phases, *outline_.history, outline_.events, *final_reads_);
  evidence.verdicts.clear();
  evidence.findings.clear();
  results.tolerated.clear();
  KeptObservations kept = read_kept_observations(run.folder);
  const bool keeps = run.knows_secrets && is_unmasked(run.folder);
  for (const Task& task : tasks_) {
    const auto known = kept.find(task.name);
    std::optional<Observation> observed =
        known == kept.end() ? observe(task, evidence) : known->second;
    if (keeps && task.oracle->reads_node_files()) kept.emplace(task.name, observed);
    std::vector<RuledFinding> found;
    if (auto verdict = verdict_of(*task.oracle, std::move(observed), evidence, &found)) {
      verdict->checker = task.name;
      for (RuledFinding& it : found)
        evidence.findings.emplace_back(std::move(it)).checker = task.name;
      for (const Tolerated& each : verdict->tolerated) add_tolerated(results.tolerated, each);
      evidence.verdicts.push_back(*std::move(verdict));
    }
  }
  if (keeps) keep_observations(run.folder, kept);
  source_->finish(results, limits, stop, std::move(evidence.verdicts), std::move(evidence.findings),
                  [&] { return elections_of(run); });
  add_logged_events(run);
  quote_first_exception(results, evidence);
  name_known_bugs(run);
  add_shown_responses(results, run.folder);
}

std::optional<Observation> RunPass::observe(const Task& task, const RunEvidence& evidence) const {
  const History& outline = *outline_.history;
  if (task.of_events) return task.of_events->observe(outline, evidence);
  return task.with_evidence ? task.with_evidence->observe(outline)
                            : task.oracle->observe(outline, evidence);
}

std::shared_ptr<RunPass> read_growing_run(const EventFile& file, const Workload& workload,
                                          const LongCheckSizes& sizes) {
  auto pass = std::make_shared<RunPass>(
      std::make_unique<LongCheck>(file, workload, sizes, std::nullopt, file.path.parent_path()),
      true);
  pass->follow();
  return pass;
}

}  // namespace clew
