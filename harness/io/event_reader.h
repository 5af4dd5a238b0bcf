#pragma once

#include <limits>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "harness/op.h"

namespace clew {

// The quick reader of history lines. It takes what a strict JSON parser takes
// and gives the same Op; where it finds anything out of the ordinary it says so
// by `false`, and the caller reads the line again with the plain reader, which
// knows the words for every mistake. One reader serves one thread.
class EventReader {
 public:
  // What an event has that tells none.
  static constexpr Nanos no_time{std::numeric_limits<std::int64_t>::min()};
  static constexpr std::int64_t no_index = -1;

  // What other programs write and clew does not.
  struct Liberties {
    bool integer_key = false, no_value = false;
  };

  // It takes only the liberties that are `allowed`.
  explicit EventReader(Liberties allowed);
  EventReader();
  ~EventReader();
  EventReader(const EventReader&) = delete;
  EventReader& operator=(const EventReader&) = delete;

  // How many bytes must be readable behind `line`; what they are does not matter.
  static std::size_t padding();

  // Fills `op`, which must be fresh. After `false` it may be half filled.
  bool read(std::string_view line, Op& op);

  // Those of the last event that was read.
  Liberties taken() const { return taken_; }

  // The members that were left out since no event has a place for them, and how often.
  const std::map<std::string, std::size_t>& unknown() const { return unknown_; }

 private:
  struct Parser;
  std::unique_ptr<Parser> parser_;
  Liberties allowed_{}, taken_{};
  std::map<std::string, std::size_t> unknown_{};
};

}  // namespace clew
