#pragma once

#include <string>
#include <variant>

#include "harness/fault_state/round_step.h"
#include "harness/op.h"
#include "harness/records/server_exit.h"

namespace clew {

// The references of an event last for one call of a subscriber.

// A line of the history. These come in its order, under the recorder's lock.
struct OperationEvent {
  const Op& op;
  bool is_write = false;  // A client's.
};

// A fault was applied, verified or healed, or has failed.
struct FaultEvent {
  const FaultRecord& fault;
  RoundStep place = step_of(fault);
};

struct LeaderEvent {
  LeaderSpan span{};
  bool is_from_log = false;  // Such a leader is reported again once its status shows it.
};

struct LogEvent {
  const std::string& node;
  const std::string& line;
  Nanos process_start{};  // When a server of that node was last started.
};

// The data of a removed member was deleted, and a new member will start on its node.
struct WipeEvent {
  const std::string& node;
};

// A line for a journal.
struct RecordEvent {
  const char* journal;
  std::string line{};
};

using RunEvent = std::variant<OperationEvent, FaultEvent, LeaderEvent, LogEvent, ServerExit,
                              RecordEvent, WipeEvent>;

// Overrides on() for the events that it needs. Several threads call it, and wait for it. It must
// not throw.
class Subscriber {
 public:
  virtual ~Subscriber() = default;
  virtual void on(const OperationEvent& /*event*/) {}
  virtual void on(const FaultEvent& /*event*/) {}
  virtual void on(const LeaderEvent& /*event*/) {}
  virtual void on(const LogEvent& /*event*/) {}
  virtual void on(const ServerExit& /*event*/) {}
  virtual void on(const RecordEvent& /*event*/) {}
  virtual void on(const WipeEvent& /*event*/) {}
};

}  // namespace clew
