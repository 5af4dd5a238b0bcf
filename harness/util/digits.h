#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <cstring>

namespace clew {

// Reads up to 18 decimal digits, which always fit, and returns their end. Unlike std::from_chars it
// takes eight at a time: numbers are a third of a history.
inline const char* read_digits(const char* at, const char* end, std::int64_t& number) {
  static_assert(std::endian::native == std::endian::little);
  static constexpr std::array<std::uint64_t, 9> powers{1,      10,      100,      1000,     10000,
                                                       100000, 1000000, 10000000, 100000000};
  constexpr std::uint64_t each_byte = 0x0101010101010101;
  std::uint64_t sum = 0;
  int left = 18;
  while (left >= 8 && end - at >= 8) {
    std::uint64_t bytes = 0;
    std::memcpy(&bytes, at, sizeof bytes);
    bytes ^= '0' * each_byte;
    const std::uint64_t above_nine = (bytes | (bytes + 0x76 * each_byte)) & 0x80 * each_byte;
    const auto digits = static_cast<unsigned>(std::countr_zero(above_nine)) / 8;
    if (digits == 0) break;
    bytes <<= 64 - 8 * digits;
    bytes = (bytes * 10 + (bytes >> 8U)) & 0x00ff00ff00ff00ffU;
    bytes = (bytes * 100 + (bytes >> 16U)) & 0x0000ffff0000ffffU;
    sum = sum * powers[digits] + ((bytes * 10000 + (bytes >> 32U)) & 0xffffffffU);
    at += digits;
    left = digits == 8 ? left - 8 : 0;
  }
  for (; left > 0 && at < end && *at >= '0' && *at <= '9'; ++at, --left)
    sum = 10 * sum + static_cast<std::uint64_t>(*at - '0');
  number = static_cast<std::int64_t>(sum);
  return at;
}

}  // namespace clew
