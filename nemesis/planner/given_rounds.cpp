#include "nemesis/planner/given_rounds.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "nemesis/schedule/named_rounds.h"

namespace clew {

GivenRounds GivenRounds::one_after_another(const std::vector<FaultRecord>& schedule) {
  GivenRounds source;
  std::ranges::move(named_rounds(schedule), std::back_inserter(source.rounds_));
  return source;
}

GivenRounds GivenRounds::as_recorded(const std::vector<FaultRecord>& schedule) {
  GivenRounds source;
  std::ranges::move(split_into_rounds(schedule), std::back_inserter(source.rounds_));
  source.keeps_times_ = true;
  return source;
}

Nanos GivenRounds::draw(rounds::Draft& draft) {
  if (rounds_.empty() || draft.start >= draft.end) return {};
  draft.steps = std::move(rounds_.front());
  rounds_.pop_front();
  const Nanos start = start_of_round(draft.steps);
  if (keeps_times_) draft.start = std::max(draft.start, start);
  move_round(draft.steps, -start);
  return draft.election;
}

}  // namespace clew
