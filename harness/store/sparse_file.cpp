#include "harness/store/sparse_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <vector>

#include "harness/error.h"
#include "harness/util/fd.h"

namespace clew {
namespace {

constexpr std::size_t sparse_block = std::size_t{64} << 10U;
constexpr std::uint64_t smallest_sparse_file = std::uint64_t{1} << 20U;

bool only_zeros(std::string_view bytes) {
  return !bytes.empty() && bytes.front() == '\0' &&
         std::memcmp(bytes.data(), bytes.data() + 1, bytes.size() - 1) == 0;
}

void each_regular_file(const std::filesystem::path& folder,
                       const std::function<void(const std::filesystem::path&)>& visit) {
  std::error_code error;
  std::error_code gone;
  for (std::filesystem::recursive_directory_iterator it(folder, error), end; !error && it != end;
       it.increment(error))
    if (std::filesystem::is_regular_file(it->symlink_status(gone))) visit(it->path());
}

void punch_zeros(const std::filesystem::path& path) {
  if (bytes_of_file(path) < smallest_sparse_file) return;
  const Fd file(::open(path.c_str(), O_RDWR | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  if (!file) return;
  std::vector<char> block(sparse_block);
  off_t zeros_from = 0;
  for (off_t at = 0;;) {
    const ssize_t got = ::pread(file.get(), block.data(), block.size(), at);
    if (got > 0 && only_zeros({block.data(), static_cast<std::size_t>(got)})) {
      at += got;
      continue;
    }
    if (at > zeros_from && ::fallocate(file.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
                                       zeros_from, at - zeros_from) != 0)
      return;
    if (got <= 0) return;
    zeros_from = at += got;
  }
}

}  // namespace

void write_sparse(int file, const std::string& name, const NextBytes& next) {
  off_t at = 0;
  for (std::string_view bytes = next(); !bytes.empty(); bytes = next()) {
    while (!bytes.empty()) {
      const std::string_view block = bytes.substr(0, sparse_block);
      const ssize_t done = only_zeros(block) ? static_cast<ssize_t>(block.size())
                                             : ::pwrite(file, block.data(), block.size(), at);
      if (done < 0 && errno == EINTR) continue;
      if (done < 0) throw EnvironmentError(errno_text("write(" + name + ")", errno));
      at += done;
      bytes.remove_prefix(static_cast<std::size_t>(done));
    }
  }
  if (::ftruncate(file, at) != 0)
    throw EnvironmentError(errno_text("ftruncate(" + name + ")", errno));
}

void make_sparse(const std::filesystem::path& folder) { each_regular_file(folder, punch_zeros); }

std::uint64_t bytes_of_file(const std::filesystem::path& file) {
  struct stat status {};
  if (::lstat(file.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return 0;
  return static_cast<std::uint64_t>(std::min<off_t>(status.st_size, status.st_blocks * 512));
}

std::uint64_t bytes_below(const std::filesystem::path& folder) {
  std::uint64_t bytes = 0;
  each_regular_file(folder, [&](const auto& file) { bytes += bytes_of_file(file); });
  return bytes;
}

}  // namespace clew
