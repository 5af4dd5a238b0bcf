#pragma once

#include <filesystem>

#include "harness/system_facts.h"
#include "reports/results/results.h"

namespace clew {

// Fills RuledFinding::node_events from the servers' logs, for the nodes of the findings that
// reports show.
void add_node_events(Results& results, const std::filesystem::path& run_dir,
                     const LogPatterns& patterns);

}  // namespace clew
