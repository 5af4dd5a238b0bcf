#pragma once

#include <cctype>
#include <string>
#include <string_view>
#include <vector>

namespace clew {

// The entries of /tmp that a text names: "a" of "--socket=/tmp/a/b".
inline std::vector<std::string> tmp_entries_in(std::string_view text) {
  constexpr std::string_view folder = "/tmp/";
  std::vector<std::string> names;
  for (std::size_t at = 0; (at = text.find(folder, at)) != text.npos;) {
    const bool is_nested = at > 0 && (std::isalnum(static_cast<unsigned char>(text[at - 1])) != 0 ||
                                      text[at - 1] == '}');
    at += folder.size();
    const std::string_view name = text.substr(at, text.find_first_of("/:,;)'\" \t\r\n", at) - at);
    if (!is_nested && !name.empty() && name != "." && name != "..") names.emplace_back(name);
  }
  return names;
}

}  // namespace clew
