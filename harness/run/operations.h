#pragma once

#include "harness/run/spec.h"
#include "workloads/families.h"

namespace clew {

// The families that the register workload adds in this run: those of --operations, or by default
// all that the system supports.
Families operations_of(const RunOptions& options, const System& system);

// Puts them into the workload's options and the run's defaults, and lists the others as untested.
void resolve_operations(RunSpec& spec, const RunOptions& options, const System& system);

// Throws UsageError if it has an operation that an existing cluster must not get.
void need_harmless_workload(const std::string& name, const Options& given);

}  // namespace clew
