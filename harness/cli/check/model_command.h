#pragma once

#include <memory>
#include <string>

#include "checkers/checker.h"
#include "checkers/fail_means.h"

namespace clew {

// Linearizability with respect to a model that is a program of the user's. Each check starts the
// program once, and throws UsageError if it breaks the protocol.
std::unique_ptr<Checker> linearizable_by_command(std::string command, FailMeans fail_means);

}  // namespace clew
