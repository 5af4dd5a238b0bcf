#pragma once

#include <memory>
#include <optional>
#include <stop_token>
#include <string>

#include "checkers/oracles/oracle.h"
#include "harness/analysis/long_check.h"
#include "harness/analysis/stored_run.h"

namespace clew {

// The pass over a history that is being recorded: see EventFile::await_more. The result is for
// StoredRun::first_pass, and `workload` must outlive it. Throws NotStreamable.
std::shared_ptr<LongRunPass> read_growing_run(EventFile file, const Workload& workload,
                                              const LongCheckSizes& sizes);

// analyze_run() for a run with a StoredRun::long_history. It uses `evidence` up. If it throws
// NotStreamable, that and `run` can be used again.
void analyze_long_run(StoredRun& run, RunEvidence& evidence, const Workload& workload,
                      const Limits& limits, const std::stop_token& stop,
                      const std::optional<std::string>& key, const LongCheckSizes& sizes = {});

}  // namespace clew
