#pragma once

#include <sys/types.h>

#include <atomic>
#include <string>
#include <vector>

#include "harness/node/disk/file_range.h"
#include "harness/node/disk/inode_table.h"

struct fuse_session;

namespace clew {

// Decides when the kernel drops a file's cached pages, so that reads reach a disk that fails them.
//
// The kernel copies a write into the cache, and only then sends it to us. If the page is dropped in
// between, a read fetches the old bytes, and the kernel keeps those. So pages are dropped only
// while no write can be in between: when nobody has the file open for writing, or while we serve a
// request for which the kernel holds the inode's lock. Thread-safe.
class PageCache {
 public:
  void attach(fuse_session* session) { session_ = session; }
  void set_read_faults(bool are_on) { has_read_faults_ = are_on; }

  // Each comes before the response to such a request.
  void on_open(Inode& file, bool writes);
  void on_read(Inode& file) const;
  void on_buffered_write(Inode& file, FileRange written) const;
  void on_fsync(Inode& file) const;
  void on_failed_write(Inode& file, FileRange range, bool is_mapped) const;

  // The disk has changed behind the kernel's back, and the file's writers are dead.
  void drop(const Inode& file) const { drop(file, {}); }

  // Has the kernel send what was stored through shared maps of these files, and waits for that.
  void write_back(const std::vector<std::string>& paths_in_mount) const;

 private:
  bool is_due(Inode& file) const;
  void drop(const Inode& file, FileRange range) const;

  fuse_session* session_ = nullptr;
  std::atomic<bool> has_read_faults_ = false;
};

}  // namespace clew
