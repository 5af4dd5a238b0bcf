#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

namespace clew {

inline constexpr std::string_view integer_key_variable = "key:integer";

// For a store whose keys are integers: "k7" is 7, and other keys are from 2^30 up to 2^31 - 1.
// Two keys with one integer would accuse a correct store. So only a key's stem is hashed, of which
// a run has few, and its number is added.
inline std::uint32_t integer_key(std::string_view key) {
  constexpr std::uint32_t half = 1U << 30;
  constexpr std::size_t most_digits = 9;
  std::size_t stem = std::max(key.find_last_not_of("0123456789") + 1,  // npos + 1 is 0.
                              key.size() - std::min(key.size(), most_digits));
  while (stem + 1 < key.size() && key[stem] == '0') ++stem;
  std::uint32_t number = 0;
  for (const char digit : key.substr(stem))
    number = 10 * number + static_cast<std::uint32_t>(digit - '0');
  const bool has_number = stem < key.size();
  if (has_number && key.substr(0, stem) == "k") return number;
  std::uint32_t hash = 2166136261;  // FNV-1a.
  for (const char c : key.substr(0, stem)) hash = (hash ^ static_cast<unsigned char>(c)) * 16777619;
  return half + (hash + (has_number ? number + 1 : 0)) % half;
}

}  // namespace clew
