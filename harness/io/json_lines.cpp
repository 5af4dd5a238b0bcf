#include "harness/io/json_lines.h"

#include <fcntl.h>
#include <unistd.h>

#include <fstream>
#include <mutex>
#include <string>
#include <tuple>

#include "harness/error.h"
#include "harness/util/fd.h"

namespace clew {

void append_json_line(const std::filesystem::path& file, std::string_view line) {
  static std::mutex appending;
  const std::lock_guard lock(appending);
  const Fd out(::open(file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0666));
  if (!out) throw EnvironmentError(errno_text("open(" + file.string() + ")", errno));
  const off_t before = ::lseek(out.get(), 0, SEEK_END);
  for (std::string_view rest = line; !rest.empty();) {
    const ssize_t written = ::write(out.get(), rest.data(), rest.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) {
      const int why = errno;
      std::ignore = ::ftruncate(out.get(), before);  // A part of a line would spoil the next one.
      throw EnvironmentError(errno_text("write(" + file.string() + ")", why));
    }
    rest.remove_prefix(static_cast<std::size_t>(written));
  }
}

void read_json_lines(const std::filesystem::path& file,
                     const std::function<void(const Value&)>& take) {
  std::ifstream in(file, std::ios::binary);
  std::string line;
  for (std::size_t number = 1; std::getline(in, line) && !in.eof(); ++number) {
    try {
      if (!line.empty()) take(parse_json(line));
    } catch (const UsageError& e) {
      throw UsageError(file.string() + ": line " + std::to_string(number) + ": " + e.what());
    }
  }
}

}  // namespace clew
