#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/store/sparse_file.h"
#include "harness/util/fd.h"

namespace clew {

// Reads and writes a .tar.gz of regular files and folders.

struct TarEntry {
  std::filesystem::path path{};  // Relative, without "..".
  bool is_folder = false;
  std::uint64_t size = 0;
  unsigned permissions = 0;
  std::int64_t modified = 0;  // Seconds since the epoch.
};

// Archives `paths`, which are relative to `folder`. Throws EnvironmentError and what `sink` throws.
void write_tar(const std::filesystem::path& folder, const std::vector<std::filesystem::path>& paths,
               const std::function<void(std::string_view)>& sink);

// Visits each entry. The checksum is at the end, so trust nothing before this has returned. Throws
// UsageError, which names `name`: the archive is damaged, or has a link or a path that leads out.
void read_tar(const Fd& archive, const std::string& name,
              const std::function<void(const TarEntry&, const NextBytes&)>& visit);

}  // namespace clew
