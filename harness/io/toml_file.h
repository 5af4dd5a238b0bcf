#pragma once

#include <filesystem>
#include <string>

namespace clew {

// The text of a TOML file that the parser can take. Throws UsageError if the file is too large, or
// has keys nested so deeply that they would overflow the stack.
std::string read_toml_file(const std::filesystem::path& path);

// `text` as a TOML string on one line, in double quotes.
std::string toml_string(const std::string& text);

// The second of read_toml_file()'s checks. `file` is for the message.
void need_shallow_keys(std::string_view text, const std::string& file);

}  // namespace clew
