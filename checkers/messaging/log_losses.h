#pragma once

#include "checkers/messaging/log_history.h"

namespace clew::messaging {

// For polls that name their offset. A record is lost if the last poll across its offset lacks it,
// or if the final read ends before it and has a record that was sent later. The final read consists
// of the polls after the last send; the verdict is in doubt unless they cover the log from 0 on.
void check_final_read(const Log& log, Anomalies& anomalies);

// Jepsen's rule: a record that nobody polled is lost if somebody polled one beyond it. Returns how
// many others nobody polled.
std::size_t check_unpolled(const Log& log, Anomalies& anomalies);

}  // namespace clew::messaging
