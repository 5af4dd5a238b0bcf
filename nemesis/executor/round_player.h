#pragma once

#include <atomic>
#include <deque>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

#include "nemesis/executor/calm.h"

namespace clew {

// Plays one round at a time. A step has a thread of its own, so that a slow one delays no other.
// For one thread.
class RoundPlayer {
 public:
  // What a step on the clock of a timeline waits for. All later ones are postponed as much.
  struct Waits {
    std::function<bool()> is_too_early = [] { return false; };
    std::function<void(const std::stop_token&)> hold_back{};  // Once for each fault or round.
  };

  explicit RoundPlayer(FaultExecutor& faults) : faults_(faults) {}

  // Adds `round` to the executor. Returns its records once each step is healed or given up. A stop
  // heals them at once. `on_armed` is called when no event can be missed any more.
  std::vector<FaultRecord> play(
      std::vector<FaultRecord> round, const std::stop_token& stop,
      const std::function<void()>& on_armed = [] {});

  // A timeline is a whole schedule as one round. Its steps miss no event from arm_timeline() on,
  // which throws as FaultExecutor::add() does. Those that belong to a named round wait for Calm.
  void arm_timeline(std::vector<FaultRecord> schedule);
  void play_timeline(const Waits& waits, const std::stop_token& stop);

  void join() { lanes_.clear(); }

 private:
  struct Lane {  // Steps that come one after the other.
    std::atomic<bool> has_ended = false;
    std::jthread thread{};
  };
  Lane& start_lane(std::vector<std::size_t> steps, const Waits* waits);
  bool await_turn(std::size_t index, const Waits* waits, const std::stop_token& stop);
  bool await_cluster(std::size_t index, const Waits& waits, const std::stop_token& stop);
  Nanos next_of_class(const FaultRecord& plan) const;

  FaultExecutor& faults_;
  const Calm calm_{faults_};
  std::vector<FaultRecord> timeline_{};
  std::size_t first_of_timeline_ = 0;
  bool has_named_rounds_ = false;
  std::atomic<Nanos> late_{};          // How much later than planned the next steps come.
  std::atomic<Nanos> latest_round_{};  // The planned time of the named round that began last.
  std::mutex waiting_;                 // Guards the next two.
  std::string held_round_{};           // The last one that was held back.
  Nanos waited_for_{-1};               // What is planned up to then has had its calm.
  std::deque<Lane> lanes_{};           // Some of earlier rounds still look for evidence of a heal.
};

}  // namespace clew
