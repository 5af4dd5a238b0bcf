#pragma once

#include <atomic>
#include <functional>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include "nemesis/executor/calm.h"

namespace clew {

// Paces a fixed schedule by the clock. Each fault class has a thread of its own, so that a slow one
// delays no other; so has each fault that waits for an event or overlaps another of its class.
//
// A round of a scenario waits for Calm. That postpones all later faults, and the last are left out.
class TimelinePacer final : public Pacer {
 public:
  // `faults` has none yet. Throws as FaultExecutor::add() does.
  TimelinePacer(FaultExecutor& faults, const std::vector<FaultRecord>& schedule);
  ~TimelinePacer() override { stop(); }

  // Before start(): a fault on the clock that comes while this holds is postponed, and so are all
  // later ones.
  void postpone_while(std::function<bool()> holds) { postpones_ = std::move(holds); }

  void start() override;
  void stop() override;

 private:
  struct Lane {  // Faults that come one after the other.
    std::vector<std::size_t> records{};
    Nanos free_at{};
  };

  void deal_into_lanes(const std::vector<FaultRecord>& schedule);
  void play(const Lane& lane);
  bool await_turn(std::size_t index, const FaultRecord& plan);
  void catch_up(const FaultRecord& plan);
  void await_calm(const FaultRecord& plan);
  Nanos next_of_class(const FaultRecord& plan) const;

  FaultExecutor& faults_;
  const Calm calm_{faults_};
  std::function<bool()> postpones_ = [] { return false; };
  std::vector<Lane> lanes_{};
  Nanos end_{};  // When all that comes on the clock is healed, as planned.
  bool in_rounds_ = false;
  std::string held_round_{};           // The last one that was held back. Under `recovering_`.
  std::atomic<Nanos> late_{};          // How much later than planned the next faults come.
  std::atomic<Nanos> latest_round_{};  // The planned time of the round that began last.
  std::mutex recovering_;              // Guards the next.
  Nanos waited_for_{-1};               // What is planned up to then has had its calm.
  std::stop_source stopping_{};
  const std::stop_token stop_ = stopping_.get_token();
  std::vector<std::jthread> threads_{};
};

}  // namespace clew
