#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/explain/weaker.h"

namespace clew {

struct SessionOrder {
  Outcome outcome = Outcome::valid;  // Invalid: there is no order.
  std::vector<CallId> order{};       // Of valid.
  std::string cause{};               // Of unknown: the code of the limit.
};

// The exact search for a sequentially consistent order, over how far each session came and what the
// register holds. `sessions` lists the calls of each in order; an unknown call is the last of its
// session.
SessionOrder search_session_order(const std::vector<SessionCall>& calls,
                                  const std::vector<std::vector<CallId>>& sessions,
                                  const Budget& budget, std::uint64_t max_steps);

}  // namespace clew
