#pragma once

#include <optional>
#include <stop_token>
#include <string>

#include "checkers/oracles/oracle.h"
#include "harness/analysis/long_check.h"
#include "harness/analysis/stored_run.h"

namespace clew {

// analyze_run() for a run with a StoredRun::long_history. If it throws NotStreamable, `run` is as
// it was.
void analyze_long_run(StoredRun& run, RunEvidence evidence, const Workload& workload,
                      const Limits& limits, const std::stop_token& stop,
                      const std::optional<std::string>& key, const LongCheckSizes& sizes = {});

}  // namespace clew
