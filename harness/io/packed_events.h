#pragma once

#include <cstddef>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/op.h"

// Events in a compact binary form, for temporary files.
namespace clew {

using KeySet = std::set<std::string, std::less<>>;

// So many bytes must be readable behind packed events.
inline constexpr std::size_t packing_margin = 16;

// Appends to a buffer whose first `size` bytes are in use, and leaves the margin.
void pack_event(const Op& op, std::string& buffer, std::size_t& size);

// Overwrites `ops` from `count` on, and adds to both as needed. `only` may be null.
void unpack_events(std::string_view bytes, const KeySet* only, std::vector<Op>& ops,
                   std::size_t& count);

}  // namespace clew
