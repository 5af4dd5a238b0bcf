#include "nemesis/schedule/named_rounds.h"

#include <algorithm>
#include <map>

#include "harness/fault_state/round_step.h"

namespace clew {

std::vector<std::vector<FaultRecord>> named_rounds(const std::vector<FaultRecord>& schedule) {
  std::vector<std::vector<FaultRecord>> rounds;
  std::map<std::string, std::size_t> places;
  for (const FaultRecord& step : schedule) {
    const auto [place, is_new] = places.try_emplace(round_of(step), rounds.size());
    if (is_new) rounds.emplace_back();
    rounds[place->second].push_back(step);
  }
  return rounds;
}

std::vector<std::vector<FaultRecord>> split_into_rounds(const std::vector<FaultRecord>& schedule) {
  std::vector<std::vector<FaultRecord>> rounds;
  Nanos end{};  // Of the last round's steps on the clock.
  for (const FaultRecord& step : schedule) {
    const bool is_timed = step.on.event.empty();
    if (rounds.empty() ||
        (is_timed && (step.planned > end || round_of(step) != round_of(rounds.back().front())))) {
      rounds.emplace_back();
      end = {};
    }
    rounds.back().push_back(step);
    if (is_timed) end = std::max(end, step.planned_heal);
  }
  return rounds;
}

Nanos start_of_round(const std::vector<FaultRecord>& round) {
  Nanos start = never;
  for (const FaultRecord& step : round)
    if (step.on.event.empty()) start = std::min(start, step.planned);
  return start == never ? round.front().planned : start;
}

Nanos length_as_played(const std::vector<FaultRecord>& round) {
  Nanos length{};
  for (const FaultRecord& step : round)
    if (step.healed != never) length = std::max(length, step.healed - start_of_round(round));
  return length;
}

void move_round(std::vector<FaultRecord>& round, Nanos by) {
  for (FaultRecord& step : round)
    for (Nanos* time : {&step.planned, &step.planned_heal, &step.latest})
      if (*time != never) *time = std::max(*time + by, Nanos{0});
}

}  // namespace clew
