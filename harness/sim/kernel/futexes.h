#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "harness/sim/kernel/scheduler.h"

namespace clew::sim {

// A word of a process's own memory, or a word of a shared file.
struct FutexKey {
  std::int64_t process_or_device = 0;
  std::uint64_t inode = 0, address_or_offset = 0;
  bool operator==(const FutexKey&) const = default;
};

// The threads that wait in futex(), first come, first woken. There are a few hundred at most.
class Futexes {
 public:
  static constexpr std::uint32_t any_bit = ~0U;

  Futexes(Scheduler& scheduler, FutexWaiters& shown) : scheduler_(scheduler), shown_(shown) {}

  void add(Thread& thread, const FutexKey& key, std::uint32_t bits) {
    waiters_.push_back({key, bits, &thread});
    ++count_of(key);
  }
  void cancel(const Thread& thread) {
    const auto it = std::ranges::find(waiters_, &thread, &Waiter::thread);
    if (it == waiters_.end()) return;
    --count_of(it->key);
    waiters_.erase(it);
  }
  bool has_waiter(const FutexKey& key) const {
    return count_of(key) > 0 && std::ranges::count(waiters_, key, &Waiter::key) > 0;
  }

  // Both return how many.
  int wake(const FutexKey& key, int most, std::uint32_t bits = any_bit) {
    int woken = 0;
    for (auto it = waiters_.begin(); it != waiters_.end() && woken < most;) {
      if (it->key != key || (it->bits & bits) == 0) {
        ++it;
        continue;
      }
      it->thread->call->is_woken = true;
      scheduler_.wake(*it->thread);
      --count_of(key);
      it = waiters_.erase(it);
      ++woken;
    }
    return woken;
  }
  int requeue(const FutexKey& from, const FutexKey& to, int most) {
    int moved = 0;
    for (Waiter& it : waiters_)
      if (it.key == from && moved < most) it.key = to, ++moved, --count_of(from), ++count_of(to);
    return moved;
  }

 private:
  struct Waiter {
    FutexKey key;
    std::uint32_t bits;
    Thread* thread;
  };

  std::uint16_t& count_of(const FutexKey& key) const {
    return shown_.count_at(key.address_or_offset);
  }

  Scheduler& scheduler_;
  FutexWaiters& shown_;
  std::vector<Waiter> waiters_{};
};

}  // namespace clew::sim
