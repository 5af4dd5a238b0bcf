#include "harness/net/content_coding.h"

#include <zlib.h>

#include <array>

namespace clew {

std::optional<std::string> inflated(std::string_view body, std::size_t limit) {
  constexpr int either_header = MAX_WBITS + 32;
  z_stream stream{};
  if (inflateInit2(&stream, either_header) != Z_OK) return std::nullopt;
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(body.data()));
  stream.avail_in = static_cast<uInt>(body.size());
  std::string text;
  int status = Z_OK;
  for (std::array<char, 16384> piece; status == Z_OK && text.size() <= limit;) {
    stream.next_out = reinterpret_cast<Bytef*>(piece.data());
    stream.avail_out = piece.size();
    status = inflate(&stream, Z_NO_FLUSH);
    text.append(piece.data(), piece.size() - stream.avail_out);
    if (status == Z_STREAM_END && stream.avail_in > 0)
      status = inflateReset(&stream);  // Another member.
  }
  inflateEnd(&stream);
  if (status != Z_STREAM_END || text.size() > limit) return std::nullopt;
  return text;
}

}  // namespace clew
