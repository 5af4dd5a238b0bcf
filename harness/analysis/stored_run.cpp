#include "harness/analysis/stored_run.h"

#include <limits>

#include "harness/error.h"
#include "harness/io/history_file.h"
#include "harness/io/regular_file.h"
#include "harness/store/coverage_file.h"
#include "harness/store/run_journals.h"
#include "nemesis/executor/journal.h"
#include "reports/results/gates.h"
#include "reports/results/remarks.h"
#include "reports/wording.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

Results results_of(const RunInfo& info) {
  return {.system = info.system,
          .system_version = info.system_version,
          .workload = info.workload,
          .nemesis = info.nemesis,
          .seed = info.seed,
          .nodes = info.nodes,
          .concurrency = info.concurrency,
          .time_limit = info.time_limit,
          .started = info.started,
          .clew_version = info.clew_version,
          .environment = info.environment,
          .options = info.compared_options.value_or(""),
          .mode = info.mode,
          .promise = info.promise,
          .expects_promised = info.expects_promised,
          .repeat_command = info.repeat_command};
}

std::string fitted_load_text(const FittedLoad& load, const std::optional<Calibration>& later) {
  const double rate = later ? later->rate : load.rate;
  return counted(static_cast<std::uint64_t>(load.clients), "client") + ", " +
         (rate > 0 ? "at most " + decimal(rate, 0) + " operations a second"
                   : "no limit to the rate") +
         ", timeouts of " + format_duration(load.least_timeout) + " to " +
         format_duration(load.op_timeout) + ", because " + load.why;
}

// A forgotten gate would be a pass.
std::vector<std::string> gates_in(const std::vector<std::string>& argv) {
  const std::string option = "--gate";
  std::vector<std::string> gates;
  for (std::size_t i = 0; i < argv.size(); ++i) {
    if (argv[i].starts_with(option + "=")) gates.push_back(argv[i].substr(option.size() + 1));
    if (argv[i] == option && i + 1 < argv.size()) gates.push_back(argv[i + 1]);
  }
  return gates;
}

// What only earlier results know: the leaders, and the gates if they were changed since.
void recall_results(StoredRun& run) {
  Results& results = run.results;
  std::error_code error;
  try {
    if (const fs::path file = run.folder / "results.json"; fs::exists(file, error)) {
      const Results before = results_from_json(read_regular_file(file));
      results.leaders = before.leaders;
      results.zero = before.zero;
      results.coverage.exam = before.coverage.exam;  // In case coverage.json is damaged.
      results.promise_with_power = before.promise_with_power;
      for (const Gate& gate : before.gates) results.gates.push_back(parse_gate(gate.text));
      return;
    }
  } catch (const UsageError& e) {
    results.warnings.push_back("results.json is damaged: the leaders are not known (" +
                               std::string(e.what()) + ")");
  }
  results.gates = parse_gates(gates_in(run.info.argv));
}

}  // namespace

void load_history(StoredRun& run) {
  if (!run.long_history) return;
  HistoryFile file = read_history_file(run.long_history->path, run.long_history->limits);
  run.ops = std::move(file.ops);
  run.long_history.reset();
  if (file.cut) run.results.warnings.emplace_back(cut_run_warning);
}

StoredRun open_stored_run(const fs::path& folder, const ReadLimits& limits,
                          std::uintmax_t long_from,
                          std::optional<std::vector<FaultRecord>> faults) {
  StoredRun run{.folder = folder, .info = read_run_info(folder)};
  run.results = results_of(run.info);
  std::error_code error;
  if (!fs::exists(folder / "history.jsonl", error))
    throw UsageError(folder.string() +
                     ": nothing was recorded because its cluster did not start; see nodes/n1/log");
  run.long_history = EventFile{
      .path = folder / "history.jsonl", .concurrency = run.info.concurrency, .limits = limits};
  if (history_text_bytes(run.long_history->path) < long_from) load_history(run);
  if (faults)
    run.results.faults = *std::move(faults);
  else if (fs::exists(folder / "schedule.jsonl", error))
    run.results.faults = read_journal(folder / "schedule.jsonl");
  recall_results(run);
  run.results.known_issues = known_issue_journal.read(folder);
  try {
    CoverageFile observed = read_coverage_file(folder);
    run.results.coverage = std::move(observed.coverage);
    run.results.calibration = observed.calibration;
    if (observed.load)
      run.results.environment.emplace_back(fitted_load_fact,
                                           fitted_load_text(*observed.load, observed.calibration));
  } catch (const UsageError& e) {
    run.results.warnings.push_back("the coverage is not known: " + std::string(e.what()));
  }
  return run;
}

}  // namespace clew
