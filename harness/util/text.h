#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace clew {

std::string ascii_lower(std::string_view text);
std::string without_colours(std::string_view text);  // Without a terminal's colour codes.
std::string replace_all(std::string text, std::string_view what, std::string_view by);
std::string to_hex(std::string_view bytes);          // Two lower-case digits for each byte.
std::string percent_encoded(std::string_view text);  // All but letters, digits and - . _ ~ as %XX.

// Empty parts are kept, so there is always at least one.
std::vector<std::string> split_by(std::string_view text, std::string_view separator);
std::string join(const std::vector<std::string>& parts, std::string_view separator);

}  // namespace clew
