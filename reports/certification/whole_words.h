#pragma once

#include <string>
#include <string_view>

#include "reports/wording.h"

namespace clew {

// As plain(), but a long text ends after a sentence, or else after a word.
inline std::string whole_words(std::string_view text, std::size_t limit) {
  std::string all = plain(text, text.size());
  if (all.size() <= limit) return all;
  if (const std::size_t end = all.rfind(". ", limit); end != all.npos && end > limit / 3)
    return all.substr(0, end + 1);
  const std::size_t end = all.rfind(' ', limit);
  return end == all.npos ? plain(all, limit) : all.substr(0, end) + " …";
}

}  // namespace clew
