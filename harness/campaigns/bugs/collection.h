#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/campaigns/bugs/published_bug.h"

namespace clew {

// The files of nemesis/bugs, which are part of the program. Sorted by name.
std::vector<PublishedBug> published_bugs();

// The text of that bug's file. Throws UsageError if there is no such bug.
std::string published_bug_text(const std::string& name);

// Writes that bug's file into `folder`, with the descriptions of systems that bugs refer to, and
// returns its path. Throws UsageError if there is no such bug.
std::filesystem::path unpack_bug(const std::string& name, const std::filesystem::path& folder);

}  // namespace clew
