#pragma once

#include <algorithm>
#include <initializer_list>
#include <string>

#include "harness/util/text.h"

namespace clew {

// Whether `text` contains one of `words`, in any case. Write them in small letters.
inline bool has_any_word(const std::string& text, std::initializer_list<const char*> words) {
  const std::string lower = ascii_lower(text);
  return std::ranges::any_of(words, [&](const char* it) { return lower.find(it) != lower.npos; });
}

}  // namespace clew
