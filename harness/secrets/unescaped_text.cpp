#include "harness/secrets/unescaped_text.h"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace clew {

UnescapedText::UnescapedText(std::string_view escaped) {
  for (std::size_t at = 0; at < escaped.size();) {
    nlohmann::json decoded;
    std::size_t length = 0;
    if (escaped[at] == '\\')
      for (const std::size_t each : {2U, 6U, 12U})  // The last is a surrogate pair.
        if (!decoded.is_string() && (each == 2) != escaped.substr(at).starts_with("\\u"))
          decoded = nlohmann::json::parse(
              '"' + std::string(escaped.substr(at, length = each)) + '"', nullptr, false);
    if (!decoded.is_string()) {
      text_ += escaped[at++];
      continue;
    }
    text_ += decoded.get_ref<const std::string&>();
    marks_.emplace_back(text_.size(), at += length);
  }
}

std::size_t UnescapedText::original_offset(std::size_t offset) const {
  const auto mark = std::prev(
      std::ranges::upper_bound(marks_, offset, {}, [](const auto& it) { return it.first; }));
  return mark->second + offset - mark->first;
}

}  // namespace clew
