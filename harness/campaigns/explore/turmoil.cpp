// Turmoil: for a while, messages take about as long as an election. Several nodes campaign at once,
// and votes and appends arrive in a later term.

#include <utility>

#include "harness/campaigns/explore/draft.h"
#include "harness/campaigns/explore/tuning.h"

namespace clew::explore {

Nanos draw_turmoil(Draft& draft) {
  Rng& rng = draft.rng;
  const Nanos length = draft.between(tuning::shortest_turmoil, tuning::longest_turmoil);
  const auto add = [&](FaultRecord fault, Nanos start, Nanos lasts) {
    fault.planned = start;
    fault.planned_heal = start + (fault.lasts == never ? lasts : std::exchange(fault.lasts, never));
    draft.steps.push_back(std::move(fault));
  };
  if (draft.palette.may_delay) {
    const std::string delay = milliseconds_text(draft.between(tuning::least_lag, tuning::most_lag));
    FaultRecord lag = draft.deal({.fault = "packet", .kind = "delay", .target = "all"});
    lag.parameters = {{"delay", delay}, {"jitter", delay}};
    add(std::move(lag), Nanos{0}, length + draft.election);
  }
  // Silence makes every node a candidate, and its end releases them all at once.
  for (Nanos start{}; start < length; start += draft.between(0.5, 1.5)) {
    FaultRecord silence = draft.deal(rng.pick(draft.palette.delaying));
    silence.target = "all<->all";
    const Nanos lasts = draft.between(tuning::shortest_silence, tuning::longest_silence);
    add(std::move(silence), start, lasts);
    start += lasts;
  }
  for (Nanos start = draft.election; start < length;
       start += draft.between(tuning::longest_moment, 2)) {
    const bool delays = rng.chance(tuning::delays_in_turmoil);
    const FaultSpec& spec = delays ? rng.pick(draft.palette.delaying) : draft.any_fault();
    FaultRecord fault = draft.deal(spec);
    if (delays)
      fault.target =
          rng.pick(std::vector<std::string>{"links", "links", "one->others", "others->one"});
    else if (spec.target.empty() && takes_target(fault, "one"))
      fault.target = "one";  // There may be no leader.
    add(std::move(fault), start,
        delays ? draft.between(tuning::longest_moment, 1.5)
               : draft.between(tuning::shortest_fault, 1));
  }
  return length + draft.election;
}

}  // namespace clew::explore
