#pragma once

#include "checkers/messaging/log_history.h"

namespace clew::messaging {

// Sends and polls must agree on one sequence of records that were sent, and each poll must return
// a contiguous part of it. `in_real_time`: the sends of different processes are ordered too.
void check_order(const Log& log, const Requests& requests, bool in_real_time, Anomalies& anomalies);

}  // namespace clew::messaging
