#pragma once

#include <string_view>
#include <vector>

#include "checkers/conditions/cell_calls.h"

namespace clew {

// A call on a text that ends with whatever was put or appended last.
struct PieceCall : Interval {
  enum class Effect : std::uint8_t { none, sees, writes };
  Effect effect = Effect::none;
  Atom key = nil_atom;
  std::string_view text{};  // All that it saw, or the piece that it wrote.
};

// One cell for each key, which holds the piece that was written last. A get has seen a piece if its
// text ends with that one and with no other.
CellCalls last_pieces(const std::vector<PieceCall>& calls);

}  // namespace clew
