#include "harness/io/regular_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "harness/error.h"

namespace clew {

std::string read_regular_file(const std::filesystem::path& path, std::size_t most_bytes) {
  const Fd file(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  if (!file) throw UsageError(errno_text("open(" + path.string() + ")", errno));
  return read_regular_file(file, path.string(), most_bytes);
}

std::string read_regular_file(const Fd& file, const std::string& name, std::size_t most_bytes) {
  struct stat status {};
  if (::fstat(file.get(), &status) != 0) throw UsageError(errno_text("fstat(" + name + ")", errno));
  if (!S_ISREG(status.st_mode)) throw UsageError(name + " is not a regular file");
  if (static_cast<std::uint64_t>(status.st_size) > most_bytes)
    throw UsageError(name + " is larger than " + std::to_string(most_bytes >> 20U) + " MiB");
  std::string text(static_cast<std::size_t>(status.st_size), '\0');
  std::size_t size = 0;
  while (size < text.size()) {
    const ssize_t got = ::read(file.get(), text.data() + size, text.size() - size);
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) throw UsageError(errno_text("read(" + name + ")", errno));
    if (got == 0) break;  // It shrank meanwhile.
    size += static_cast<std::size_t>(got);
  }
  text.resize(size);
  return text;
}

}  // namespace clew
