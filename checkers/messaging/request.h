#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/history.h"

namespace clew::messaging {

// A client's invocation with its completion. It points into the history.
struct Request {
  std::uint32_t at = 0;  // Of the invocation, in History::ops().
  const Op* invocation = nullptr;
  const Op* completion = nullptr;  // Null: there is none.

  Kind outcome() const { return completion != nullptr ? completion->kind : Kind::info; }
  bool ok() const { return outcome() == Kind::ok; }
  Nanos invoked() const { return invocation->time; }
  Nanos completed() const { return completion != nullptr ? completion->time : Nanos::max(); }
};

// In order of invocation.
std::vector<Request> requests_in(const History& history);

// Throws UsageError for a malformed event: "the poll " + `problem`.
[[noreturn]] void reject(const Op& op, const std::string& problem);

}  // namespace clew::messaging
