#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/known_issue.h"
#include "harness/systems/existing_cluster.h"

namespace clew {

// Makes systems from files. It is a plug-in, so that a program can be built without it.
class DescriptionFormat {
 public:
  struct Loaded {
    std::vector<ExistingNode> existing{};  // See existing_nodes().
    std::string to_keep{};                 // See description_to_keep().
    std::vector<KnownIssue> known_issues{};
    std::map<std::string, std::string> defaults{};
    std::map<std::string, std::vector<std::string>> aliases{};
  };

  virtual ~DescriptionFormat() = default;
  // Adds `system` to the SystemRegistry. Throws UsageError.
  virtual Loaded load(const std::string& system, const std::filesystem::path& file) const = 0;
  // The [[known_issue]] tables of a file, which may have other keys too. Throws UsageError.
  virtual std::vector<KnownIssue> known_issues_in(const std::filesystem::path& file) const = 0;
};

}  // namespace clew
