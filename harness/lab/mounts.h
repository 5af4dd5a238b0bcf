#pragma once

#include <cstdint>
#include <filesystem>

namespace clew {

// Both throw EnvironmentError.
void mount_tmpfs(const std::filesystem::path& at, std::uint64_t bytes);
void set_read_only(const std::filesystem::path& mount, bool read_only);  // And all below it.

}  // namespace clew
