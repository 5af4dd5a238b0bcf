#pragma once

#include <cstdint>
#include <optional>

#include "harness/value.h"

namespace clew {

// The family unusual-values: what encoders round, escape, trim or omit.

// Mostly `number` itself. Different positive numbers give different values.
Value sometimes_unusual(std::int64_t number);

// 0, false or "" for a few of the operations on a key, each at most once.
std::optional<Value> zero_value_at(std::int64_t operation);

// Another value, which a sloppy comparison takes for `value`.
Value near_miss_of(const Value& value);

// What each increment of a counter adds. A few hundred of them fit into 64 bits.
std::int64_t step_of_counter(std::int64_t counter);

}  // namespace clew
