#include "harness/analysis/run_end.h"

#include <algorithm>
#include <optional>
#include <string>

#include "checkers/oracles/final_reads.h"
#include "harness/analysis/assemble.h"
#include "harness/error.h"
#include "harness/io/regular_file.h"
#include "harness/store/phases.h"
#include "harness/util/exit_codes.h"

namespace clew {
namespace {

Nanos last_event_time(const History& history) {
  return history.empty() ? Nanos{} : history.ops().back().time;
}

// Why the run is incomplete; empty: it is not.
std::string why_incomplete(const RunPhases& phases, std::uint64_t events) {
  const std::string during = " during " + phase_words(phases.last);
  if (!phases.end) return "its record ends" + during + " (killed, out of disk space, or running)";
  switch (phases.end->ending) {
    case RunEnding::interrupted: return "it was interrupted";
    case RunEnding::fail_fast: return std::string(ended_by_finding);
    case RunEnding::complete: break;
  }
  if (events >= phases.end->events) return {};
  return "history.jsonl has " + std::to_string(events) + " of its " +
         std::to_string(phases.end->events) + " events";
}

// Even a slow load has an event closer to the time limit than this.
bool ends_well_before(const History& history, Nanos time_limit) {
  Nanos longest_gap{}, last{};
  for (const Op& op : history.ops()) {
    longest_gap = std::max(longest_gap, op.time - last);
    last = op.time;
  }
  return time_limit - last > std::chrono::seconds(2) + 4 * longest_gap;
}

// Every written key was read after the load.
bool ends_with_final_reads(const History& history, const Results& plan) {
  return !history.empty() && last_event_time(history) >= plan.time_limit &&
         final_read_coverage(history, plan.verbs, plan.time_limit).unread.empty();
}

// Runs of older versions have no phases.jsonl, and wrote results.json last. But `clew check` writes
// that file too, so its presence alone proves nothing.
std::string why_older_run_incomplete(const History& history, const Results& plan,
                                     const std::filesystem::path& results_file) {
  static constexpr const char* no_end = "it did not finish (killed, or out of disk space)";
  // What the released `clew check` left in the results of such a run.
  static constexpr const char* old_warning =
      "the run did not end by itself: this is what was recorded of it";
  std::error_code error;
  if (!std::filesystem::exists(results_file, error))
    return ends_with_final_reads(history, plan) ? "" : no_end;
  try {
    const Results before = results_from_json(read_regular_file(results_file));
    if (is_interrupt(before.exit_code)) return "it was interrupted";
    if (is_incomplete(before) || std::find(before.warnings.begin(), before.warnings.end(),
                                           old_warning) != before.warnings.end())
      return no_end;
  } catch (const UsageError&) {}  // The caller warns of a damaged file.
  return ends_well_before(history, plan.time_limit) ? "its history ends early" : "";
}

void note_incomplete(RunEvidence& evidence, const std::string& why, const History& history,
                     const Results& plan) {
  if (why.empty()) return;
  evidence.why_incomplete = why + "; the last event is at " +
                            format_duration(last_event_time(history)) + " of " +
                            format_duration(plan.time_limit);
}

}  // namespace

void add_run_end(RunEvidence& evidence, StoredRun& run, const std::optional<RunPhases>& phases,
                 const History& outline, std::uint64_t events, const FinalReadScan& final_reads) {
  Results& results = run.results;
  if (!phases)
    return note_incomplete(evidence,
                           why_older_run_incomplete(outline, results, run.folder / "results.json"),
                           outline, results);
  evidence.was_aborted = !phases->end;
  if (phases->end)
    results.warnings.insert(results.warnings.begin(), phases->end->warnings.begin(),
                            phases->end->warnings.end());
  note_incomplete(evidence, why_incomplete(*phases, events), outline, results);
  if (!evidence.why_incomplete.empty() || !phases->final_reads) return;
  evidence.final_reads = final_reads.coverage(*phases->final_reads);
  results.final_reads = {evidence.final_reads.keys, evidence.final_reads.unread.size()};
}

}  // namespace clew
