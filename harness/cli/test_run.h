#pragma once

#include "harness/cli/options/test_arguments.h"
#include "harness/cli/voice.h"
#include "harness/run/log_trimmer.h"
#include "harness/store/store.h"
#include "harness/system.h"

namespace clew {

// One run, inside the sandbox unless it is simulated: cluster, load and faults, history, verdict,
// reports. Returns the exit code. `argv` words and plan are in `info` already.
int test_run(const TestArguments& test, const Voice& voice, System& system, const RunDir& dir,
             const RunInfo& info, RunSpec spec);

LogTrimming trimming_for(const TestArguments& test, const System& system);

// Writes schedule.toml, if there are faults.
void store_schedule(const RunDir& dir, const RunSpec& spec);

}  // namespace clew
