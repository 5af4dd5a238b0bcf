#pragma once

#include <optional>
#include <vector>

#include "checkers/conditions/refutation.h"
#include "checkers/deciders/queue_order.h"

namespace clew {

// A queue has delivered a value at most as often as clients have begun to enqueue it.
std::optional<Refutation> find_extra_delivery(const std::vector<QueueCall>& calls);

}  // namespace clew
