#pragma once

#include <thread>

#include "nemesis/executor/round_player.h"

namespace clew {

// An executor with its player, as a run puts them together.
class Conductor : public FaultExecutor {
 public:
  Conductor(Arena arena, const std::vector<FaultRecord>& schedule, FaultJournal& journal,
            std::function<Nanos()> now, std::uint64_t seed,
            std::function<void(const FaultRecord&)> observer)
      : FaultExecutor(std::move(arena), journal, std::move(now), seed, std::move(observer)) {
    timeline_.arm_timeline(schedule);
  }

  void start() {
    thread_ =
        std::jthread([this](const std::stop_token& stop) { timeline_.play_timeline({}, stop); });
  }
  std::vector<FaultRecord> play_round(const std::vector<FaultRecord>& round,
                                      const std::stop_token& stop) {
    return rounds_.play(round, stop);
  }
  std::vector<std::string> stop_and_heal() {
    thread_ = {};
    rounds_.join();
    return heal_all();
  }

 private:
  RoundPlayer timeline_{*this}, rounds_{*this};
  std::jthread thread_{};
};

}  // namespace clew
