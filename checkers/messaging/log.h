#pragma once

#include <memory>

#include "checkers/checker.h"

namespace clew {

// Checks append-only logs, as Jepsen's Kafka test does; docs/reference/workloads.md lists the
// anomalies.
//   send  value  -> its offset
//   poll  offset -> [[offset, value], ...]
// It also reads that test's own notation. There, `allow_unseen` passes records at the end of a log
// that nobody polled; otherwise they make the verdict unknown.
std::unique_ptr<Checker> log_checker(bool allow_unseen = false);

// The results of a send and of a poll.
bool is_log_offset(const Value& value);
bool is_record_list(const Value& value);

}  // namespace clew
