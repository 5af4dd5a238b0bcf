#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace clew {

inline constexpr std::uintmax_t most_copied_bytes = 256U << 20U, most_copied_files = 20'000;

// Copies a file, or a folder with all that is in it, to the path `to` of the container whose root
// is `root`. Links in it stay links. Returns the regular files that it has read. Throws
// EnvironmentError, also beyond the limits above.
std::vector<std::string> copy_into_root(const std::filesystem::path& from, const std::string& root,
                                        const std::string& to);

}  // namespace clew
