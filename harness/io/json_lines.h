#pragma once

#include <filesystem>
#include <functional>
#include <string_view>

#include "harness/value.h"

namespace clew {

// Hands over each line of a journal that a run wrote. A last line without its end is left out: the
// run was killed there. A file that is not there has no lines. Throws UsageError with file and line
// where one is no JSON, or `take` throws one.
void read_json_lines(const std::filesystem::path& file,
                     const std::function<void(const Value&)>& take);

// `line` ends with a line break. All of it is in the file when this returns, or none of it.
// Thread-safe. Throws EnvironmentError.
void append_json_line(const std::filesystem::path& file, std::string_view line);

}  // namespace clew
