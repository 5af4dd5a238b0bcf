#pragma once

#include <sys/stat.h>

#include <atomic>
#include <cstddef>
#include <mutex>
#include <string>
#include <unordered_set>
#include <utility>

namespace clew {

// Decides when the kernel drops a file's cached pages. By default FUSE does so at each open and
// after each write, which races with the next write: a read in between fetches the old bytes, and
// the kernel keeps those. So pages are dropped only if the disk may differ from them.
class CachedFiles {
 public:
  bool keeps_pages_at_open(const struct stat& file) {
    constexpr std::size_t most_files = 1'000'000;
    const std::lock_guard lock(mutex_);
    if (current_.size() == most_files) current_.clear();
    if (!has_errors_ && file.st_nlink == 1) return !current_.insert(file.st_ino).second;
    current_.erase(file.st_ino);  // Each hard link has a cache of its own.
    return false;
  }

  // The disk has changed behind the kernel's back.
  void forget_all() {
    const std::lock_guard lock(mutex_);
    current_.clear();
  }

  // While the disk fails, reads must reach it.
  void set_errors(bool has_errors) {
    const std::lock_guard lock(mutex_);
    has_errors_ = has_errors;
    if (has_errors) current_.clear();
  }
  bool has_errors() const { return has_errors_; }

  // The files whose pages are to be dropped although they stay open.
  void see_write(std::string path) {
    const std::lock_guard lock(mutex_);
    if (!path.empty()) written_.insert(std::move(path));
  }
  std::unordered_set<std::string> take_written() {
    const std::lock_guard lock(mutex_);
    return std::exchange(written_, {});
  }

 private:
  std::mutex mutex_{};
  std::unordered_set<ino_t> current_{};
  std::unordered_set<std::string> written_{};
  std::atomic<bool> has_errors_ = false;
};

}  // namespace clew
