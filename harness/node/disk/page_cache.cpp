#include "harness/node/disk/page_cache.h"

#include <fcntl.h>
#include <fuse3/fuse_lowlevel.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <future>
#include <thread>

namespace clew {

// A length of 0 means the rest of the file.
void PageCache::drop(const Inode& file, FileRange range) const {
  fuse_lowlevel_notify_inval_inode(session_, file.id, range.from,
                                   range.to == FileRange{}.to ? 0 : range.to - range.from);
}

bool PageCache::is_due(Inode& file) const {
  constexpr Nanos interval = std::chrono::milliseconds(100);
  if (!has_read_faults_ || Clock::now() - file.pages_dropped.load() < interval) return false;
  file.pages_dropped = Clock::now();
  return true;
}

void PageCache::on_open(Inode& file, bool writes) {
  const std::lock_guard lock(file.opening);
  if (file.writers == 0 && (file.may_have_rotten_pages.exchange(false) || has_read_faults_))
    drop(file);
  if (writes) ++file.writers;
}

void PageCache::on_read(Inode& file) const {
  if (has_read_faults_) file.may_have_rotten_pages = true;
}

// The pages of this write may be locked until we respond, so they stay.
void PageCache::on_buffered_write(Inode& file, FileRange written) const {
  if (!is_due(file)) return;
  const off_t page = ::getpagesize();
  if (const off_t before = written.from / page * page; before > 0) drop(file, {0, before});
  drop(file, {.from = (written.to + page - 1) / page * page});
}

void PageCache::on_fsync(Inode& file) const {
  if (is_due(file)) drop(file);
}

// The kernel has the bytes in its cache, where a reader would see them although they never reach
// the disk. On a thread, since a page that no map has may be locked until we respond.
void PageCache::on_failed_write(Inode& file, FileRange range, bool is_mapped) const {
  file.may_have_rotten_pages = true;  // In case the file is opened before the thread has run.
  std::packaged_task<void()> task([session = session_, id = file.id, range] {
    fuse_lowlevel_notify_inval_inode(session, id, range.from, range.to - range.from);
  });
  const std::future<void> dropped = task.get_future();
  std::thread(std::move(task)).detach();
  if (is_mapped) dropped.wait_for(std::chrono::milliseconds(50));
}

// Unlike syncfs(), close() waits for FUSE's writeback. A child does that, without our end of the
// connection: a process that waits for its own mount can never exit.
void PageCache::write_back(const std::vector<std::string>& paths_in_mount) const {
  if (paths_in_mount.empty()) return;
  const int device = fuse_session_fd(session_);
  const pid_t child = ::fork();
  if (child == 0) {
    ::close(device);
    for (const std::string& path : paths_in_mount)
      ::close(::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC));
    ::_exit(0);
  }
  while (child > 0 && ::waitpid(child, nullptr, 0) < 0 && errno == EINTR) {}
}

}  // namespace clew
