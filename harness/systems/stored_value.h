#pragma once

#include <string>

#include "harness/value.h"

namespace clew {

// How stores that keep bytes keep any value: as JSON, and a text as it is, unless it would read as
// something else. nil is for the store to say: a key that is not there.
std::string stored_bytes(const Value& value);

// What we wrote reads as the value that it is. Other bytes are an observation too, and one the
// checker must see: a store that returns what nobody wrote is broken.
Value observed_value(const std::string& bytes);

// An item of a `range` response. A key outside the prefix stays whole, for the checker to see.
Value range_entry(const std::string& prefix, const std::string& key, Value value);

}  // namespace clew
