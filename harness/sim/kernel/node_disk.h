#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/node/disk/undo_disk.h"
#include "harness/sim/kernel/counters.h"

namespace clew::sim {

// The lab's disk model under a node's data folder. The model itself never waits here: an fsync
// waits in virtual time, and reaches the model when it ends.
class NodeDisk {
 public:
  // An operation that waits for resume().
  struct Announcement {
    Tid thread = 0;
    std::string path{}, operation = "fsync";
  };

  NodeDisk(Kernel& kernel, int node);

  UndoDisk& model() { return model_; }
  dev_t device() const { return device_; }
  // In the data folder; nothing if it is elsewhere. The last part of `path` may be missing.
  std::optional<std::string> relative(const std::string& path, bool follows_link) const;

  // Before a call changes a file: whether it must wait, because the harness wants to hear of it
  // first.
  bool holds(Call& call, const char* operation, const std::string& path);
  bool holds(Call& call, const char* operation, int fd);

  // Of `fd`, or of the whole disk if that is negative. It uses Call::deadline.
  Answer sync(Call& call, int fd, bool data_only, FileRange range = {});
  // The same for a request that no thread waits in. Nothing until it has ended, which it does not
  // before `next_try` unless the disk's rules change.
  std::optional<int> try_sync(Tid request, int fd, bool data_only, FileRange range,
                              Nanos& next_try);
  Tid new_request() { return --last_request_; }
  void end_sync(Tid thread) { fsyncs_.erase(thread); }  // Its file was unmapped while it waited.

  // A store into a shared map makes no call, so the model must watch each file that is mapped for
  // writing, from before the first store until no process of the node maps it.
  void watch_map(int fd);
  void note_read_only_map() { has_maps_ = true; }
  bool has_maps() const { return has_maps_; }
  void forget_unmapped_files();

  // ---- For Disk.

  void set(const DiskRules& rules);
  DiskCounts counts();
  void hold_fsyncs(Nanos at_most);
  DiskCounts lose(double kept, std::uint64_t seed);
  void announce_to(std::shared_ptr<EventCounter> bell, bool only_fsyncs);  // Null: to nobody.
  std::optional<Announcement> take_announcement();
  void resume(Tid thread);

 private:
  struct Fsync {
    std::string path{};
    Nanos announced_until{};
    std::optional<Nanos> end{};
  };

  std::string path_of(int fd) const;
  Fsync begin_fsync(Tid owner, int fd);
  Nanos end_of(Fsync& fsync);
  void flush_if_due();

  void note_errors_in_maps();

  Kernel& kernel_;
  const int node_;
  const std::filesystem::path folder_;
  UndoDisk model_;
  dev_t device_ = 0;
  DiskRules rules_{};
  bool has_maps_ = false, only_fsyncs_ = true;
  Tid last_request_ = 0;
  Nanos held_until_{}, flushed_{};
  std::uint64_t slowed_ = 0, hung_ = 0;
  std::map<Tid, Fsync> fsyncs_{};  // Under way, or of threads that were killed in one.
  std::set<Tid> held_{};
  WaitQueue waiters_{};
  std::shared_ptr<EventCounter> bell_{};
  std::vector<Announcement> announcements_{};
  IntervalTimer flusher_;
};

// How long an fsync takes on a healthy disk.
Nanos fsync_time(Kernel& kernel, int node);

}  // namespace clew::sim
