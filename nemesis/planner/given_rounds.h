#pragma once

#include <deque>
#include <vector>

#include "nemesis/rounds/source.h"

namespace clew {

// The rounds of a schedule, in its order.
class GivenRounds final : public rounds::Source {
 public:
  GivenRounds() = default;
  // As --rounds plays them: each at once.
  static GivenRounds one_after_another(const std::vector<FaultRecord>& schedule);
  // As a replay does: none before its time.
  static GivenRounds as_recorded(const std::vector<FaultRecord>& schedule);

  Nanos draw(rounds::Draft& draft) override;
  void learn(const std::vector<FaultRecord>& /*drawn*/, const rounds::Played& /*played*/) override {
  }

  const std::deque<rounds::Round>& remaining() const { return rounds_; }

 private:
  std::deque<rounds::Round> rounds_{};
  bool keeps_times_ = false;
};

}  // namespace clew
