#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "harness/op.h"

namespace clew {

// The values that each register ("k12", "c7", "g3") may hold, according to the history so far.
// Bounded: it drops the lowest-numbered keys, and keys with too many writes of unknown outcome.
// Thread-safe.
class KeyLedger {
 public:
  static constexpr std::size_t max_keys = 1024;  // Of each prefix.
  static constexpr std::size_t max_candidates = 32;

  struct Entry {
    std::string key{};
    Value::List values{};
    std::uint64_t written = 0;  // The position() at which its last write was invoked.
  };

  // Takes all events, in the order of the history.
  void see(const Op& op);

  // The keys with no write in flight.
  std::vector<Entry> snapshot() const;
  // Whether no write of the key was invoked since the snapshot.
  bool is_untouched(const Entry& entry) const;
  std::uint64_t position() const;
  Nanos last_event() const;

 private:
  static constexpr std::uint64_t unacknowledged = std::numeric_limits<std::uint64_t>::max();

  struct Candidate {
    Value value{};
    std::int64_t process = 0;
    std::uint64_t invoked = 0;
    std::uint64_t acknowledged = 0;
    bool in_flight = false;
  };
  struct Register {
    std::vector<Candidate> candidates{Candidate{}};  // Starts as nil. Empty: no longer tracked.
    std::uint64_t written = 0;
  };
  struct Family {
    std::map<std::uint64_t, Register> registers{};
    std::uint64_t first_tracked = 0;
  };

  void invoke(Register& target, const Op& op) const;
  void complete(Register& target, const Op& op) const;

  mutable std::mutex mutex_;
  std::array<Family, 3> families_{};  // By prefix.
  std::uint64_t position_ = 0;
  Nanos last_event_{};
};

}  // namespace clew
