#pragma once

#include <sys/stat.h>

#include <map>
#include <set>
#include <string>
#include <utility>

#include "harness/node/container/in_root.h"
#include "harness/sim/kernel/call.h"
#include "harness/sim/kernel/credentials.h"

namespace clew::sim {

// A path of the calling guest as the supervisor can use it.
// `folder`: a descriptor or AT_FDCWD. In a container, whose links the supervisor would follow into
// its own root, they are resolved.
std::string path_for_supervisor(const Call& call, int folder, const std::string& path,
                                LastLink last = LastLink::follow);

// What guests learn of real files, made the same in each run.
class HostFiles {
 public:
  HostFiles();

  // Replaces what depends on the wall clock or on the host's other files. `now`: since 1970.
  void normalize(struct stat& status, std::string_view name, Nanos now);
  void set_modified(dev_t device, ino_t inode, Nanos time);

  // Programs, libraries and other files of the host that guests have read.
  void note_input(const std::string& given);
  const std::set<std::string>& inputs() const { return inputs_; }

  // A file of the run belongs to whoever asks, until it is given to somebody.
  // So does each file of a container.
  void show_owner(struct stat& status, const Credentials& asker, bool is_in_container) const;
  void set_owner(const struct stat& status, uid_t user, gid_t group);

  // See stand_in_for().
  std::optional<std::string> stand_in(const Process& reader, const std::string& path) const;
  bool is_from_this_run(const struct stat& status) const;
  bool is_proc_device(dev_t device) const { return device == proc_device_; }
  bool is_host_device(dev_t device) const;

  // Also the same for each copy of the files, and for each user. Older runs were recorded without.
  bool is_portable = false;

 private:
  using FileId = std::pair<dev_t, ino_t>;
  struct Change {
    Nanos time{};
    off_t size = -1;  // When it was last seen; -1 if not since that time.
  };

  void hide_origin(struct stat& status, std::string_view name);

  Nanos start_{};  // By the wall clock.
  dev_t proc_device_ = 0;
  std::map<dev_t, dev_t> devices_{};
  std::map<FileId, ino_t> inodes_{};
  std::map<FileId, Change> changes_{};
  std::map<FileId, std::pair<uid_t, gid_t>> owners_{};
  std::set<std::string> inputs_{};
};

}  // namespace clew::sim
