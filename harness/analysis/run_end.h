#pragma once

#include <filesystem>

#include "checkers/oracles/oracle.h"
#include "harness/history.h"
#include "harness/store/phases.h"
#include "reports/results/results.h"

namespace clew {

// Notes in `evidence` whether the run in `run_dir` went to its end and read its keys there.
// `history` is all of it. Adds the run's own warnings and the count of unread keys to `results`,
// which must hold the plan and the verbs. Throws UsageError for a damaged file.
void add_run_end(RunEvidence& evidence, Results& results, const History& history,
                 const std::filesystem::path& run_dir);

// The same for a run with `phases`, from an outline of its history and the number of its events.
// `final_reads` is called only if they were due.
void add_run_end(RunEvidence& evidence, Results& results, const RunPhases& phases,
                 const History& outline, std::uint64_t events,
                 const std::function<FinalReadCoverage()>& final_reads);

}  // namespace clew
