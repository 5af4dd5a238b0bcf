#pragma once

#include <filesystem>
#include <vector>

#include "harness/util/fd.h"
#include "reports/serve/pages.h"

namespace clew {

// What the archive of a compressed run has at one path.
struct ArchivedPath {
  Fd file{};  // A temporary copy, outside the store.
  bool is_folder = false;
  std::vector<Listed> listing{};
};

// An empty `path` is the run's own folder. Throws UsageError and EnvironmentError.
ArchivedPath find_in_archive(const Fd& archive, const std::filesystem::path& path);

}  // namespace clew
