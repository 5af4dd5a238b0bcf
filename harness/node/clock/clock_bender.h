#pragma once

#include <sys/types.h>

#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "harness/machine.h"
#include "harness/node/clock/clock_patch.h"

namespace clew {

// Keeps the clocks of some processes on a ClockCourse, from the moment in which it is made.
// Thread-safe.
class ClockBender {
 public:
  using Family = std::function<std::vector<pid_t>()>;

  explicit ClockBender(const ClockCourse& course);
  ~ClockBender();  // The clocks stay as they are: see straighten().
  ClockBender(const ClockBender&) = delete;
  ClockBender& operator=(const ClockBender&) = delete;

  // One that runs. Throws HarnessError.
  void bend(pid_t pid, Deadline deadline);
  // One that stands still before its first instruction. Never throws: a server must not stay down
  // because its clock could not be changed; trouble() tells.
  void bend_new(pid_t pid);
  // Bends all that `family` lists, now and from now on. A program that one of them executes has
  // true clocks until the next look. Never throws; trouble() tells.
  void follow(Family family);
  // Gives all of them their machine's clocks back. Idempotent. Throws HarnessError where one cannot
  // be put back, after it did so with all others.
  void straighten(Deadline deadline);

  std::string trouble() const;  // Empty if there is none.

 private:
  ClockOffsets offsets_now() const;
  void change(const std::stop_token& stop);
  void stop_changing();
  void set_offsets();
  void bend_families();
  bool adopt_heirs(Deadline deadline);

  const ClockCourse course_;
  const Deadline since_;
  mutable std::mutex mutex_;  // Guards the next five.
  std::map<pid_t, ClockPatch> bent_;
  std::vector<Family> families_;
  std::set<pid_t> unbent_;  // Members that the last look could not bend.
  std::string trouble_, family_trouble_;
  std::jthread changer_;
};

}  // namespace clew
