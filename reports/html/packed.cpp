#include "reports/html/packed.h"

#include <zlib.h>

#include "harness/io/base64.h"
#include "harness/util/check.h"

namespace clew {

std::string packed(std::string_view bytes) {
  uLongf size = ::compressBound(static_cast<uLong>(bytes.size()));
  std::string out(size, '\0');
  // Level 5: of a million operations 0.2 MB more than 9, in a third of the time.
  const int code = ::compress2(reinterpret_cast<Bytef*>(out.data()), &size,
                               reinterpret_cast<const Bytef*>(bytes.data()),
                               static_cast<uLong>(bytes.size()), 5);
  CLEW_CHECK(code == Z_OK);
  out.resize(size);
  return base64_encode(out);
}

}  // namespace clew
