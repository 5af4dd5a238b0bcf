// Handovers: the leadership is transferred several times, each under a short fault. No timeout has
// to pass, so this is the cheapest way to a new leader with requests in flight.

#include "harness/campaigns/explore/draft.h"
#include "harness/campaigns/explore/tuning.h"

namespace clew::explore {

Nanos draw_handovers(Draft& draft) {
  Rng& rng = draft.rng;
  Trigger next;
  Nanos latest = draft.election;
  for (int i = 0; i < tuning::longest_round; ++i, latest += draft.election) {
    FaultRecord lag = draft.deal(rng.pick(draft.palette.delaying), "clients");
    lag.target = rng.chance(0.5) ? "one->others" : "others->one";
    lag.on = next;
    lag.lasts = draft.moment();
    FaultRecord transfer = draft.deal({.fault = "elect", .target = "all"});
    transfer.on = {.event = "applied", .match = draft.add(lag, latest), .delay = draft.moment()};
    transfer.until = {.event = "ack", .match = "change"};
    transfer.lasts = draft.election / 2;
    next = {.event = "healed", .match = draft.add(transfer, latest)};
  }
  return draft.election;
}

}  // namespace clew::explore
