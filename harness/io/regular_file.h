#pragma once

#include <cstddef>
#include <filesystem>
#include <string>

#include "harness/util/fd.h"

namespace clew {

// Of results.json and all else that a run tells others: more is no such file.
inline constexpr std::size_t most_told_bytes = std::size_t{64} << 20;

// A file that somebody else left, and may have damaged: of an earlier run, say. No link is
// followed, no pipe is waited for. Throws UsageError that says what is wrong with it.
std::string read_regular_file(const std::filesystem::path& path,
                              std::size_t most_bytes = most_told_bytes);
// The same of one that is open; `name` is for the error.
std::string read_regular_file(const Fd& file, const std::string& name,
                              std::size_t most_bytes = most_told_bytes);

}  // namespace clew
