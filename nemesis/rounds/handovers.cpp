// Handovers: the leadership is transferred several times, each under a short fault. No timeout has
// to pass, so this is the cheapest way to a new leader with requests in flight.

#include "nemesis/rounds/round_kind.h"
#include "nemesis/rounds/tuning.h"

namespace clew::rounds {
namespace {

Nanos draw_handovers(Draft& draft) {
  Rng& rng = draft.rng;
  Trigger next;
  Nanos latest = draft.election;
  for (int i = 0; i < tuning::longest_round; ++i, latest += draft.election) {
    FaultRecord lag = draft.deal(rng.pick(draft.available.delaying), "clients");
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

}  // namespace

RoundKind handovers_kind() {
  return {"handovers", "the leadership is transferred several times, each under a short fault",
          [](const AvailableFaults& it) {
            return !it.may_transfer()    ? "the fault membership:transfer"
                   : it.delaying.empty() ? "the fault hold, partition or overtake"
                                         : "";
          },
          draw_handovers};
}

}  // namespace clew::rounds
