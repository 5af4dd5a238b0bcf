#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/campaigns/shards/shard_folders.h"
#include "reports/exploration/exploration.h"

// The folders of searches in a store. These functions throw UsageError for a damaged file, and
// EnvironmentError if they cannot write.
namespace clew::explore {

// Of a stored run. It is empty if there is none to draw.
Diagram first_diagram(const std::filesystem::path& run, const Results& results);

void write_search_files(const Exploration& exploration, const std::filesystem::path& folder);
// Also points `latest` at the folder. If that fails it removes the link, which may show an earlier
// pass.
void write_as_latest(const Exploration& exploration, const std::filesystem::path& folder);

// Prints the outcome, writes the files, links to them as the latest, and returns the exit code.
int publish_search(const Exploration& exploration, const std::filesystem::path& folder,
                   bool as_json);

// Merges the shards of one batch, and publishes that in `store`.
int collect_search(const std::filesystem::path& store, const std::vector<StoredShard>& shards,
                   const std::string& program, bool as_json);

}  // namespace clew::explore
