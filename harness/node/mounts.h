#pragma once

#include <cstdint>
#include <filesystem>

namespace clew {

// Both throw EnvironmentError.
void mount_tmpfs(const std::filesystem::path& at, std::uint64_t bytes);
void set_read_only(const std::filesystem::path& mount, bool read_only);  // And all below it.

// With the mounts below it. Makes `at` if it is missing.
void bind_mount(const std::filesystem::path& from, const std::filesystem::path& at);

inline constexpr std::uint64_t tmp_bytes = 2ULL << 30U;  // Of each node's /tmp.

}  // namespace clew
