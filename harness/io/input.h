#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "harness/io/read_limits.h"

namespace clew {

// What people call the input "-".
inline constexpr std::string_view standard_input = "standard input";

// All of a file, or of standard input where `path` is "-", unpacked if it is
// gzip by its first bytes. Throws UsageError that names the file: it cannot be
// read, or its gzip is damaged or ends too early. And LimitReached: a few
// megabytes of gzip may become any number of gigabytes.
std::string read_input(const std::filesystem::path& path, const ReadLimits& limits = {});

// The text packed in `packed`, of one gzip member or several, or in zlib's format. Throws
// UsageError and LimitReached.
std::string gunzip(std::string_view packed, const ReadLimits& limits = {},
                   std::size_t most_bytes = std::string::npos);
bool is_gzip(std::string_view bytes);

}  // namespace clew
