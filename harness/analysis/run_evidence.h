#pragma once

#include <string>
#include <vector>

#include "checkers/oracles/oracle.h"
#include "harness/analysis/stored_run.h"

namespace clew {

// What the oracles get beside the history, except for how the run ended. Only `of_the_system` does
// it have the logs and journals; these then add to the run's coverage. It refers to `run`.
RunEvidence gather_evidence(StoredRun& run, bool of_the_system);

// Polling misses a leader that lasts only milliseconds; its log does not.
std::vector<ClusterEvent> logged_elections(const StoredRun& run, const std::string& elected_words);

// Adds to the run's findings what their nodes had last logged, such as a snapshot.
void add_logged_events(StoredRun& run);

}  // namespace clew
