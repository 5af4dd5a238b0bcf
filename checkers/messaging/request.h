#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/checker.h"

namespace clew::messaging {

// What a checker keeps of a client's operation.
class Request {
 public:
  Request() = default;
  Request(std::uint32_t at, const Op& invocation, const Op* completion)
      : invoked_(invocation.time),
        completed_(completion != nullptr ? completion->time : Nanos::max()),
        at_(at),
        outcome_(completion != nullptr ? completion->kind : Kind::info) {}

  std::uint32_t at() const { return at_; }  // Its place in Requests.
  Kind outcome() const { return outcome_; }
  bool ok() const { return outcome_ == Kind::ok; }
  Nanos invoked() const { return invoked_; }
  Nanos completed() const { return completed_; }

 private:
  Nanos invoked_{}, completed_{};
  std::uint32_t at_ = 0;
  Kind outcome_ = Kind::info;
};

// A request with its events.
struct Exchange {
  Request request{};
  const Op* invocation = nullptr;
  const Op* completion = nullptr;  // Null: there is none.

  Kind outcome() const { return request.outcome(); }
  bool ok() const { return request.ok(); }
};

// The clients' operations of a history, in order of invocation.
class Requests {
 public:
  // Events that were read with one last until its next use.
  using Buffer = std::vector<Op>;
  virtual ~Requests() = default;

  virtual std::uint32_t size() const = 0;
  virtual const Op& invocation(std::uint32_t at, Buffer& buffer) const = 0;
  virtual Exchange exchange(std::uint32_t at, Buffer& buffer) const = 0;
  virtual std::int64_t client(std::int64_t process) const = 0;  // As History::client().
};

// A checker that needs the events of only one operation at a time, and so no History.
class RequestChecker : public Checker {
 public:
  virtual Verdict check_requests(const Requests& requests, const Limits& limits,
                                 std::stop_token stop) const = 0;
  Verdict check(const History& history, const Limits& limits, std::stop_token stop) const final;
};

// Throws UsageError for a malformed event: "the poll " + `problem`.
[[noreturn]] void reject(const Op& op, const std::string& problem);

}  // namespace clew::messaging
