#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/verdict.h"
#include "harness/history.h"
#include "harness/verb.h"

namespace clew {

// An invocation or a completion. The references last for one call of see().
struct ClientEvent {
  const Op& op;
  const Op& invocation;                 // `op` itself if that is one.
  bool changes = false, shows = false;  // Of its Verb.
};

// Takes each client event once, in the order of History::ops(), and keeps little. So it serves a
// history in memory and one that is too long for that.
class EventScan {
 public:
  virtual ~EventScan() = default;
  virtual void see(const ClientEvent& event) = 0;
  // After the last event: each invocation that has no completion, in any order.
  virtual void see_unanswered(const ClientEvent& /*event*/) {}
};

class VerdictScan : public EventScan {
 public:
  // Once, at the end. `outline` names the clients and ends when the history does; it may lack all
  // other events.
  virtual std::optional<Verdict> verdict(const History& outline) = 0;
};

// Of a Checker that needs only one pass.
class ChecksByScan {
 public:
  virtual ~ChecksByScan() = default;
  virtual std::unique_ptr<VerdictScan> scan() const = 0;
};

// Passes events on to several scans.
class Scans {
 public:
  using IsWrite = std::function<bool(const std::string& f)>;

  explicit Scans(const std::vector<Verb>& verbs, std::vector<EventScan*> scans = {});
  Scans(IsWrite changes, EventScan& scan) : changes_(std::move(changes)), scans_{&scan} {}

  void add(EventScan& scan) { scans_.push_back(&scan); }

  void see(const Op& op, const Op& invocation);
  void see_unanswered(const Op& invocation);
  void see_all(const History& history);

 private:
  ClientEvent event_of(const Op& op, const Op& invocation) const;

  std::vector<Verb> verbs_;  // Each name once.
  IsWrite changes_;
  std::vector<EventScan*> scans_;
};

// Which of many closed intervals contain a time that only advances.
class IntervalSweep {
 public:
  void add(Nanos from, Nanos to);  // Before the first call of at().
  // By their numbers, counted in the order of add().
  const std::vector<std::size_t>& at(Nanos now);

 private:
  std::vector<Nanos> ends_;
  std::vector<std::pair<Nanos, std::size_t>> begins_;  // Still to come, the latest first.
  std::vector<std::size_t> open_;
  bool sorted_ = false;
};

}  // namespace clew
