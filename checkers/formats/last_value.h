#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "harness/op.h"

namespace clew {

// A log that ends in "1 :ok :read 1" without a newline was either pasted, or cut inside a 12.
enum class LastValue : std::uint8_t {
  whole,     // The history has no value that it could be the beginning of.
  cut,       // It has such a value, and not this one.
  ambiguous  // It has both.
};

// `word` is a number, keyword or symbol as it stands in the log; `earlier` the events before it.
LastValue classify_last_value(std::string_view word, const std::vector<Op>& earlier);

}  // namespace clew
