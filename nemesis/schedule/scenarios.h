#pragma once

#include <string>
#include <vector>

#include "harness/fault_record.h"
#include "harness/fault_state/round_step.h"
#include "nemesis/schedule/schedule_file.h"

namespace clew {

// A scenario is several faults, one set off by the other, that a kind of mistake needs to show: a
// file of nemesis/scenarios.
std::vector<std::string> scenario_names();
// It was written for a single bug, so a run has it only by name.
bool is_regression(const std::string& name);
// The files of nemesis/experiments have the same form, so the functions below take their names too.
std::vector<std::string> experiment_names();
bool is_experiment(const std::string& name);

std::string scenario_text(const std::string& name);
std::string scenario_summary(const std::string& name);  // The first paragraph of its file.
ScenarioTraits scenario_traits(const std::string& name);

// Its faults as part of a schedule, from `start` on, their ids behind that of the round:
// "lone#2/cut". Whatever waits for an event is given up after some seconds.
// Throws UsageError with the nearest name for an unknown one.
std::vector<FaultRecord> scenario_at(const std::string& name, const std::string& round,
                                     Nanos start);

}  // namespace clew
