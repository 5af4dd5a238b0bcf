#pragma once

#include "checkers/oracles/final_read_scan.h"
#include "checkers/oracles/oracle.h"
#include "harness/analysis/stored_run.h"
#include "harness/store/phases.h"

namespace clew {

// Adds how far the run got, its warnings and its final reads. Without `phases`, as in runs of older
// versions, `outline` must be the whole history.
void add_run_end(RunEvidence& evidence, StoredRun& run, const std::optional<RunPhases>& phases,
                 const History& outline, std::uint64_t events, const FinalReadScan& final_reads);

}  // namespace clew
