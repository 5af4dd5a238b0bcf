#pragma once

#include <cstddef>
#include <string_view>

namespace clew {

// a == b for names of a few bytes, which a loop compares before a call of memcmp has begun.
inline bool same_short_text(std::string_view a, std::string_view b) {
  if (a.size() != b.size()) return false;
  for (std::size_t i = a.size(); i > 0; --i)
    if (a[i - 1] != b[i - 1]) return false;
  return true;
}

}  // namespace clew
