#pragma once

#include <atomic>
#include <deque>
#include <functional>
#include <thread>
#include <vector>

#include "nemesis/executor/executor.h"

namespace clew {

// Runs one round at a time, each step on a thread of its own. For one thread.
class RoundPlayer {
 public:
  explicit RoundPlayer(FaultExecutor& faults) : faults_(faults) {}

  // `round` is in the executor from index `first` on, and comes `late`. Returns its records once
  // each step is healed or given up. A stop heals them at once. `on_armed` is called when no event
  // can be missed any more.
  std::vector<FaultRecord> play(
      std::vector<FaultRecord> round, std::size_t first, Nanos late, const std::stop_token& stop,
      const std::function<void()>& on_armed = [] {});
  void join() { steps_.clear(); }

 private:
  struct Playing {
    std::atomic<bool> has_ended = false;
    std::jthread thread{};
  };
  void play_step(std::size_t index, Nanos late, const std::stop_token& stop);

  FaultExecutor& faults_;
  std::deque<Playing> steps_{};  // Some of earlier rounds still look for evidence of a heal.
};

// The schedule.toml of a steered run, as the rounds that it had.
std::vector<std::vector<FaultRecord>> split_into_rounds(const std::vector<FaultRecord>& schedule);

}  // namespace clew
