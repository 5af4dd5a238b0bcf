#pragma once

#include <cstddef>
#include <limits>
#include <stdexcept>
#include <stop_token>

#include "harness/cause.h"
#include "harness/clock.h"

namespace clew {

// A limit ended the reading of a file; what() says which, as "time limit".
class LimitReached : public std::runtime_error {
 public:
  explicit LimitReached(const char* code)
      : std::runtime_error(Cause::from_code(code)), code_(code) {}
  Cause cause() const { return Cause::from_code(code_); }

 private:
  const char* code_;
};

// What reading a file may cost: the limits that judging has, too.
struct ReadLimits {
  Deadline deadline = Deadline::max();
  std::size_t memory_bytes = std::numeric_limits<std::size_t>::max();  // Of the whole process.
  std::stop_token stop{};

  // Throws LimitReached where one is reached. Takes some microseconds.
  void check() const;
  // The same for a reader that has come to byte `at` of its text, of which it asks as often as it
  // likes: only every few hundred kilobytes is looked. `next` is the reader's own, 0 at first.
  void check_at(std::size_t at, std::size_t& next) const {
    if (at < next) return;
    next = at + (std::size_t{256} << 10);
    check();
  }
};

}  // namespace clew
