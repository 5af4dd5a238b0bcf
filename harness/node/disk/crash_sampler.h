#pragma once

#include <atomic>
#include <future>
#include <istream>
#include <mutex>
#include <string>
#include <vector>

#include "harness/node/disk/crash_points.h"
#include "harness/node/disk/undo_disk.h"

namespace clew {

// Keeps images of a disk from the moments that are most worth a crash. Thread-safe. Its requests:
//
//   sample SEED | stop   -> ok
//   best                 -> ok WORTH WHY_ONE_WAS_LOST   (0: it has none)
//   choose               -> ok TIME_NS KEPT SYNCED_FILES "MOMENT" FEATURE...   (only ok: none)
//   tested FEATURE...    -> ok
//   write "FOLDER"       -> ok, and begins to write the chosen one
//   written              -> ok busy | ok done | ok ERROR
//
// TIME_NS is of the machine's monotonic clock. An age would be off by the delay of the response.
class CrashSampler {
 public:
  explicit CrashSampler(UndoDisk& disk) : disk_(disk) {}

  void before_fsync(int fd, const std::string& path);
  void after_fsync(const std::string& path);
  // Of what is rarer than a write, such as "renaming a to b".
  void after_landmark(const std::string& operation, bool major);
  // Images keep removed files alive, which must not fill the server's disk.
  void make_room();

  std::string respond(std::istream& request);

 private:
  struct Sample {
    std::shared_ptr<const UndoDisk::Image> image{};
    CrashPoints::Features features{};
    std::string moment{};
    Deadline at{};
    double kept = 0;
    std::uint64_t seed = 0;
    std::uint64_t synced_files = 0;  // See DiskCounts.
  };

  void offer(const std::string& moment, double kept, CrashPoints::Features features);
  void sort_by_worth();
  std::string choose();
  std::string state_of_writing();

  UndoDisk& disk_;
  std::atomic<bool> on_ = false;
  std::mutex mutex_;  // Guards all below.
  CrashPoints points_;
  Rng rng_{0};
  std::vector<Sample> samples_{};
  Sample chosen_{};
  Deadline last_sample_{};
  std::string trouble_{};
  std::future<void> writing_{};
};

}  // namespace clew
