#include "checkers/conditions/deliveries.h"

#include "checkers/engines/events.h"

namespace clew {

std::optional<Refutation> find_extra_delivery(const std::vector<QueueCall>& calls) {
  std::vector<std::int64_t> left;  // By value.
  for (const std::uint32_t event : events_of(calls)) {
    const QueueCall& call = calls[event / 2];
    if (call.value == nil_atom || call.enqueue != (event % 2 == 0)) continue;
    if (call.value >= left.size()) left.resize(std::size_t{call.value} + 1);
    if ((left[call.value] += call.enqueue ? 1 : -1) < 0)
      return Refutation{Refutation::Rule::overdrawn, event / 2};
  }
  return std::nullopt;
}

}  // namespace clew
