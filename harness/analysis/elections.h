#pragma once

#include <filesystem>
#include <vector>

#include "harness/system_facts.h"
#include "reports/results/results.h"

namespace clew {

// Polling sees a leader late, and misses one that lasts only milliseconds. These are the elections
// in the run's logs and Raft messages, by time. They explain a finding, and never cause one.
std::vector<ClusterEvent> find_elections(const std::filesystem::path& run_dir,
                                         const Results& results, const SystemFacts& facts);

}  // namespace clew
