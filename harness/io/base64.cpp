#include "harness/io/base64.h"

#include <openssl/evp.h>

#include <climits>

#include "harness/util/check.h"

namespace clew {

std::string base64_encode(std::string_view bytes) {
  CLEW_CHECK(bytes.size() < INT_MAX / 4 * 3);
  std::string text((bytes.size() + 2) / 3 * 4, '\0');  // OpenSSL also writes the terminator.
  ::EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()),
                    reinterpret_cast<const unsigned char*>(bytes.data()),
                    static_cast<int>(bytes.size()));
  return text;
}

// OpenSSL skips white space at both ends, takes '=' anywhere, and decodes the padding as zeros.
std::optional<std::string> base64_decode(std::string_view text) {
  const std::size_t padding = text.ends_with("==") ? 2 : text.ends_with('=') ? 1 : 0;
  if (text.size() % 4 != 0 || text.size() > INT_MAX || text.find('=') < text.size() - padding)
    return std::nullopt;
  std::string bytes(text.size() / 4 * 3, '\0');
  const int size = ::EVP_DecodeBlock(reinterpret_cast<unsigned char*>(bytes.data()),
                                     reinterpret_cast<const unsigned char*>(text.data()),
                                     static_cast<int>(text.size()));
  if (size != static_cast<int>(bytes.size())) return std::nullopt;
  bytes.resize(bytes.size() - padding);
  return bytes;
}

}  // namespace clew
