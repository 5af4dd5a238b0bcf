#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "checkers/messaging/anomalies.h"
#include "checkers/messaging/optional_place.h"
#include "checkers/messaging/value_numbers.h"

namespace clew::messaging {

using Offset = std::int64_t;

struct Record {
  Offset offset = 0;
  std::uint32_t message = 0;  // Into Log::messages.
};

struct Send {
  Request request{};
  std::int64_t process = 0;
  OptionalPlace<Offset> offset{};
  std::uint32_t message = 0;
  bool committed = false;  // Acknowledged, or a poll returned a record of the same request.
};

struct Poll {
  Request request{};
  OptionalPlace<Offset> from{};             // Where it had to begin, if that is known.
  OptionalPlace<std::uint32_t> previous{};  // The consumer's poll from which `from` follows.
  bool may_skip = false;  // A poll of unknown result may have moved the consumer past `from`.
  std::span<const Record> records{};
};

// A value that was sent or polled.
struct Message {
  OptionalPlace<std::uint32_t> send{};       // A failed one only if there is no other.
  OptionalPlace<std::uint32_t> last_poll{};  // The last successful one that returned it.
};

// All that happened to one key, in order of invocation.
struct Log {
  std::vector<Send> sends{};
  std::vector<Poll> polls{};
  std::vector<Message> messages{};
  ValueNumbers values{};  // Numbers the messages.

  Witness witness(const Send& send) const;
  Witness witness(const Poll& poll, Offset near) const;  // Shows one record: at `near`, or next.
  std::string text(const Record& record) const;          // "7 at offset 3"
  std::string value_text(std::uint32_t message) const;
};

struct LogHistory {
  std::map<std::string, Log> logs{};
  std::vector<std::vector<Record>> record_blocks{};  // Polls point into these.
  bool is_jepsens = false;          // Operations are lists of steps, and polls name no offset.
  std::size_t missing_results = 0;  // Successful polls whose records were not recorded.
  bool has_subscriptions = false;
};

// Reads clew's notation or Jepsen's. Throws UsageError. Returns no logs if the check must stop.
LogHistory read_log_history(const Requests& requests, Anomalies& anomalies);

}  // namespace clew::messaging
