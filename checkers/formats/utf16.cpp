// PowerShell's ">" and Notepad's "Unicode" write UTF-16.

#include <iconv.h>

#include <cerrno>
#include <cstdint>

#include "checkers/formats/import_formats.h"
#include "harness/error.h"

namespace clew {

bool is_utf16(std::string_view text) {
  return text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff");
}

std::string utf16_to_utf8(std::string text) {
  std::string out(text.size() / 2 * 3, '\0');
  iconv_t converter = ::iconv_open("UTF-8", "UTF-16");
  if (reinterpret_cast<std::intptr_t>(converter) == -1)
    throw UsageError("line 1: this is UTF-16, which this machine cannot convert; save it as UTF-8");
  char* from = text.data();
  char* to = out.data();
  std::size_t left = text.size();
  std::size_t room = out.size();
  // EINVAL: it ends inside a character, which the readers treat like any other cut.
  const bool damaged =
      ::iconv(converter, &from, &left, &to, &room) == static_cast<std::size_t>(-1) &&
      errno != EINVAL;
  ::iconv_close(converter);
  if (damaged)
    throw UsageError("byte " + std::to_string(text.size() - left) +
                     ": this is not valid UTF-16; save the history as UTF-8");
  out.resize(out.size() - room);
  return out;
}

}  // namespace clew
