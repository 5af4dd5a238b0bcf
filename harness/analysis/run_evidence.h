#pragma once

#include <string>
#include <vector>

#include "checkers/oracles/oracle.h"
#include "harness/analysis/stored_run.h"

namespace clew {

// What the oracles get beside the history, except for how the run ended. Only `of_the_system` does
// it have the logs and journals; these then add to the run's coverage. It refers to `run`.
RunEvidence gather_evidence(StoredRun& run, bool of_the_system);

// See find_elections().
std::vector<ClusterEvent> elections_of(StoredRun& run);
// Gives the findings the elections anew, once a second run has recorded more.
void update_elections(StoredRun& run);

// Adds to the run's findings what their nodes had last logged, such as a snapshot.
void add_logged_events(StoredRun& run);

// Names the bugs that the system's facts know, and that a finding or a waived incident matches.
void name_known_bugs(StoredRun& run);

}  // namespace clew
