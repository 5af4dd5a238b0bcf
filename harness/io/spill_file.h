#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

#include "harness/util/fd.h"

namespace clew {

// An unlinked temporary file for what does not fit into memory. Disk errors throw NotStreamable.
class SpillFile {
 public:
  struct Chunk {
    std::uint64_t offset = 0;
    std::size_t size = 0;
  };

  // The file is made in `folder` if that is possible, or else in the temporary directory.
  explicit SpillFile(const std::filesystem::path& folder);

  Chunk append(std::string_view bytes);
  // Any number of threads may read at once.
  void read(const Chunk& chunk, std::string& bytes) const;

 private:
  Fd file_;
  std::uint64_t size_ = 0;
};

}  // namespace clew
