#include "harness/node/disk/sync_ranges.h"

#include <sys/stat.h>
#include <sys/syscall.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <fstream>
#include <optional>
#include <sstream>
#include <string>
#include <thread>

namespace clew {
namespace {

struct BlockedCall {
  long number = 0;
  std::uint64_t first = 0, second = 0;  // Arguments.
};

ino_t inode_of(int fd) {
  struct stat found {};
  return ::fstat(fd, &found) == 0 ? found.st_ino : 0;
}

// The thread has sent its request, but may not have gone to sleep yet.
std::optional<BlockedCall> call_of(pid_t thread) {
  constexpr int most_tries = 2000;
  for (int tries = 0; tries < most_tries; ++tries) {
    std::string line;
    std::getline(std::ifstream("/proc/" + std::to_string(thread) + "/syscall"), line);
    if (line != "running") {
      BlockedCall call;
      std::istringstream words(line);
      if (words >> call.number >> std::hex >> call.first >> call.second) return call;
      break;
    }
    std::this_thread::sleep_for(std::chrono::microseconds(20));
  }
  return std::nullopt;
}

// From the first to the last byte of the file that this msync covers.
FileRange range_of_msync(pid_t thread, const BlockedCall& call, ino_t inode) {
  std::optional<FileRange> all;
  std::ifstream maps("/proc/" + std::to_string(thread) + "/maps");
  for (std::string line; std::getline(maps, line);) {
    std::uint64_t begin = 0, end = 0, offset = 0, its_inode = 0;
    char dash = 0;
    std::string access, device;
    std::istringstream(line) >> std::hex >> begin >> dash >> end >> access >> offset >> device >>
        std::dec >> its_inode;
    const std::uint64_t from = std::max(begin, call.first),
                        to = std::min(end, call.first + call.second);
    if (its_inode != inode || from >= to) continue;
    const FileRange part{static_cast<off_t>(offset + from - begin),
                         static_cast<off_t>(offset + to - begin)};
    all = all ? FileRange{std::min(all->from, part.from), std::max(all->to, part.to)} : part;
  }
  return all.value_or(FileRange{});
}

}  // namespace

// The kernel cuts a long write into several requests.
void SyncRanges::see_synchronous_write(pid_t thread, int fd, FileRange range) {
  const std::lock_guard lock(mutex_);
  FileRange& all = writes_.try_emplace({fd, thread}, range).first->second;
  all = {std::min(all.from, range.from), std::max(all.to, range.to)};
}

void SyncRanges::see_close(int fd) {
  const std::lock_guard lock(mutex_);
  writes_.erase(writes_.lower_bound({fd, 0}), writes_.lower_bound({fd + 1, 0}));
}

FileRange SyncRanges::take(pid_t thread, int fd, bool data_only) {
  std::unique_lock lock(mutex_);
  const auto written = writes_.extract({fd, thread});
  lock.unlock();
  const std::optional<BlockedCall> call = written || data_only ? call_of(thread) : std::nullopt;
  switch (call ? call->number : -1) {
    case SYS_msync: return range_of_msync(thread, *call, inode_of(fd));
    case SYS_write:
    case SYS_writev:
    case SYS_pwrite64:
    case SYS_pwritev:
    case SYS_pwritev2:
    case SYS_io_submit:
    case SYS_sendfile: return written ? written.mapped() : FileRange{};
    default: return {};
  }
}

}  // namespace clew
