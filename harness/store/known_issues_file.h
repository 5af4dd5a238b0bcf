#pragma once

#include <filesystem>
#include <vector>

#include "harness/known_issue.h"

namespace clew {

// known-issues.jsonl: those in force when a run began, so that a later check waives the same.

// Writes no file for none. Throws EnvironmentError.
void write_known_issues(const std::filesystem::path& run_folder,
                        const std::vector<KnownIssue>& issues);
// Throws UsageError for a damaged file.
std::vector<KnownIssue> read_known_issues(const std::filesystem::path& run_folder);

}  // namespace clew
