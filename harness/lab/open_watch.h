#pragma once

#include <filesystem>

#include "harness/util/fd.h"

namespace clew {

// Notices when any process opens one of the files that are in a folder now.
class OpenWatch {
 public:
  explicit OpenWatch(const std::filesystem::path& folder);

  // False without files. It stays true if the kernel allows no more watches.
  bool all_unopened() const;

 private:
  Fd events_;
  bool has_files_ = false;
};

}  // namespace clew
