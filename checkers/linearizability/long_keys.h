#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <stop_token>

#include "checkers/checker.h"

namespace clew {

// All events of some keys, in the order of History::ops(), a few at a time.
struct EventSource {
  using Visit = std::function<void(std::span<const Op>)>;

  std::size_t events = 0;
  std::function<void(const Visit&)> read{};
};

// Of a Checker that can pass keys without a History, whose events take many times the memory of
// the calls.
class ChecksLongKeys {
 public:
  virtual ~ChecksLongKeys() = default;
  // Valid or unknown, without proofs. Nothing if it takes check(): to confirm and explain a
  // violation, to order events of equal time, or to report an error.
  virtual std::optional<Verdict> check_events(const EventSource& source, const Limits& limits,
                                              std::stop_token stop) const = 0;
};

}  // namespace clew
