#pragma once

#include "nemesis/executor/round_player.h"
#include "nemesis/executor/timeline.h"

namespace clew {

// An executor with both ways to pace it, as a run puts them together.
class Conductor : public FaultExecutor {
 public:
  Conductor(Arena arena, const std::vector<FaultRecord>& schedule, FaultJournal& journal,
            std::function<Nanos()> now, std::uint64_t seed,
            std::function<void(const FaultRecord&)> observer)
      : FaultExecutor(std::move(arena), journal, std::move(now), seed, std::move(observer)),
        timeline_(*this, schedule) {}

  void start() { timeline_.start(); }
  std::vector<FaultRecord> play_round(const std::vector<FaultRecord>& round,
                                      const std::stop_token& stop, Nanos late = {}) {
    return rounds_.play(round, add(round), late, stop);
  }
  std::vector<std::string> stop_and_heal() {
    timeline_.stop();
    rounds_.join();
    return heal_all();
  }

 private:
  TimelinePacer timeline_;
  RoundPlayer rounds_{*this};
};

}  // namespace clew
