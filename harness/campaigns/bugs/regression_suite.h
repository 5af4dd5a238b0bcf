#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "harness/campaigns/bugs/published_bug.h"
#include "harness/campaigns/bugs/verification.h"

namespace clew {

// A bug's file as a test, and its result.
struct RegressionTest {
  std::filesystem::path file{};
  PublishedBug bug{};
  std::optional<Verification> verification{};
  int exit_code = 2;
  std::string result = "not run";
};

struct BugFolder {
  std::vector<RegressionTest> tests{};
  std::vector<std::string> other_files{};  // TOML files without a [bug], such as a system's.
};

// Those directly in `folder`, by name. Throws UsageError for a damaged file, or if there is none.
BugFolder read_bug_folder(const std::filesystem::path& folder);

std::string regression_junit(const std::vector<RegressionTest>& tests);

}  // namespace clew
