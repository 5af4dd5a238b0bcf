#include "harness/io/spill_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <utility>

#include "harness/error.h"
#include "harness/io/ordered_events.h"

namespace clew {
namespace {

Fd unlinked_file(const std::filesystem::path& folder) {
  std::error_code error;
  for (const auto& place : {folder, std::filesystem::temp_directory_path(error)}) {
    if (place.empty()) continue;
    std::string name = place / ".clew-parts-XXXXXX";
    Fd file(::mkostemp(name.data(), O_CLOEXEC));
    if (!file) continue;
    ::unlink(name.c_str());
    return file;
  }
  throw NotStreamable("no temporary file can be created; set TMPDIR");
}

// `transfer` is pread or pwrite.
template <class Byte, class Transfer>
void transfer_all(Transfer transfer, int file, Byte* bytes, std::size_t size, std::uint64_t at) {
  for (std::size_t done = 0; done < size;) {
    const ssize_t moved = transfer(file, bytes + done, size - done, static_cast<off_t>(at + done));
    if (moved < 0 && errno == EINTR) continue;
    if (moved <= 0) throw NotStreamable(errno_text("a temporary file", moved < 0 ? errno : EIO));
    done += static_cast<std::size_t>(moved);
  }
}

}  // namespace

SpillFile::SpillFile(const std::filesystem::path& folder) : file_(unlinked_file(folder)) {}

SpillFile::Chunk SpillFile::append(std::string_view bytes) {
  transfer_all(::pwrite, file_.get(), bytes.data(), bytes.size(), size_);
  return {std::exchange(size_, size_ + bytes.size()), bytes.size()};
}

void SpillFile::read(const Chunk& chunk, std::string& bytes) const {
  bytes.resize(chunk.size);
  transfer_all(::pread, file_.get(), bytes.data(), chunk.size, chunk.offset);
}

}  // namespace clew
