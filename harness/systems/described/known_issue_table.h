#pragma once

#define TOML_EXCEPTIONS 1
#define TOML_HEADER_ONLY 0
#include <toml++/toml.h>

#include <filesystem>
#include <string>
#include <vector>

#include "harness/known_issue.h"

namespace clew {

// A [[known_issue]] of a matrix or of a system's file. Throws UsageError with `file` and the line.
KnownIssue known_issue_in(const toml::table& entry, const std::string& file);

// All of a file, such as a matrix. Throws UsageError, also if it has other keys and no such table.
std::vector<KnownIssue> known_issues_in_file(const std::filesystem::path& file);

}  // namespace clew
