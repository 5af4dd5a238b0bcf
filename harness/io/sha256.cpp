#include "harness/io/sha256.h"

#include <openssl/sha.h>

namespace clew {

std::string sha256(std::string_view bytes) {
  std::string sum(SHA256_DIGEST_LENGTH, '\0');
  ::SHA256(reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(),
           reinterpret_cast<unsigned char*>(sum.data()));
  return sum;
}

std::string sha1(std::string_view bytes) {
  std::string sum(SHA_DIGEST_LENGTH, '\0');
  ::SHA1(reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(),
         reinterpret_cast<unsigned char*>(sum.data()));
  return sum;
}

}  // namespace clew
