#pragma once

#include <filesystem>
#include <string>

namespace clew {

// The text of a TOML file that the parser can take. Throws UsageError if the file is too large, or
// has keys nested so deeply that they would overflow the stack.
std::string read_toml_file(const std::filesystem::path& path);

// The second of those checks. `file` is for the message.
void need_shallow_keys(std::string_view text, const std::string& file);

}  // namespace clew
