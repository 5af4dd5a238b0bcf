#pragma once

#include <sys/sem.h>

#include <map>
#include <span>
#include <vector>

#include "harness/sim/kernel/wait_queue.h"

namespace clew::sim {

// The System V semaphores of one node.
class Semaphores {
 public:
  static constexpr int largest_value = 32767, most_in_a_set = 32000;  // As in Linux.

  struct Semaphore {
    int value = 0;
    pid_t last_user = 0;
    std::map<pid_t, int> undo{};  // What the end of each process adds.
  };
  struct Set {
    semid_ds status{};
    std::vector<Semaphore> members{};
    WaitQueue waiters{};

    // All of them or none. Returns 0 or -errno; `blocked` is then the one that cannot go on.
    int operate(std::span<const sembuf> operations, pid_t process, const sembuf*& blocked);
  };

  int get(const semid_ds& wanted, int flags);  // As semget(): an id or -errno.
  Set* find(int id);
  void remove(int id);
  void remove_all() { sets_.clear(); }
  void undo_for(pid_t ended);

 private:
  std::map<int, Set> sets_{};
  int next_id_ = 0;
};

}  // namespace clew::sim
