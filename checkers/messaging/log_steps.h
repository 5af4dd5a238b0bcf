#pragma once

#include <string>

#include "harness/history.h"

// Jepsen's notation for logs: an operation is a list of [send key value] and [poll {key records}].

namespace clew::messaging {

bool is_send_step(const Value& step);
bool is_poll_step(const Value& step);
bool has_log_steps(const Op& op);
// Whether only the history of a log has such an event, in either notation.
bool implies_log(const Op& op);

// A key as it stands in the result of a poll.
std::string key_name(const Value& key);

// The history with the steps of one log only. Throws UsageError if there is none.
History only_steps_of(const History& history, const std::string& key);

}  // namespace clew::messaging
