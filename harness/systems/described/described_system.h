#pragma once

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/known_issue.h"
#include "harness/systems/existing_cluster.h"

namespace clew {

// Whether a system's name is that of a file which describes it: "my.toml".
// The extension may be in any case.
inline bool is_described(const std::string& system) {
  static constexpr std::string_view extension = ".toml";
  return system.size() >= extension.size() &&
         std::equal(extension.rbegin(), extension.rend(), system.rbegin(),
                    [](char wanted, unsigned char c) { return wanted == std::tolower(c); });
}
// The system's name for people and folders: "my" of "stores/my.toml"; others are called as they
// are.
inline std::string title_of(const std::string& system) {
  return is_described(system) ? std::filesystem::path(system).stem().string() : system;
}

// From now on `system` is one as those that are compiled in, as `file` describes it. Does nothing
// where it is one already. Throws UsageError with file, line, and how to mend it.
void add_described_system(const std::string& system, const std::filesystem::path& file);

// The same of each file in this folder that describes one. Returns those with a mistake, and which.
std::map<std::string, std::string> add_described_systems();

// Its nodes, where its file says that it runs already; else none.
std::vector<ExistingNode> existing_nodes(const std::string& system);

// The [[known_issue]] tables of its file.
std::vector<KnownIssue> known_issues_of(const std::string& system);
// Those of --known-issues; none for an empty name. Throws UsageError.
std::vector<KnownIssue> read_known_issues(const std::string& file);

// The description as a run keeps it: without credentials, and to be read from another folder; "" of
// a system that has none.
std::string description_to_keep(const std::string& system);

// Whether a file defines it: the user's, or one that ships with clew and has been added.
bool is_toml_system(const std::string& system);

// The [defaults] of its file, by option.
std::map<std::string, std::string> defaults_of_system(const std::string& system);
std::map<std::string, std::vector<std::string>> aliases_of_system(const std::string& system);
// In place of its options, an alias may have this word and the reason.
inline constexpr const char* refused_alias = "refuse";

}  // namespace clew
