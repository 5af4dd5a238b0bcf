#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

namespace clew {

// a == b for names of a few bytes, which a loop compares before a call of memcmp has begun.
inline bool same_short_text(std::string_view a, std::string_view b) {
  if (a.size() != b.size()) return false;
  for (std::size_t i = a.size(); i > 0; --i)
    if (a[i - 1] != b[i - 1]) return false;
  return true;
}

inline constexpr std::size_t short_text_bytes = 15;

// out = text, where `short_text_bytes` can be read from the start of `text`. A copy of constant
// size needs no call and no branch.
[[gnu::flatten]] inline void assign_padded(std::string& out, std::string_view text) {
  if (text.size() > short_text_bytes || std::string().capacity() < short_text_bytes) {
    out.assign(text);
    return;
  }
  std::destroy_at(&out);
  std::construct_at(&out, text.data(), short_text_bytes);  // It allocates nothing, so cannot throw.
  out.erase(text.size());
}

}  // namespace clew
