#include "harness/run/load_end.h"

#include <algorithm>
#include <utility>

namespace clew {

void LoadEnd::update(Nanos now, Nanos last_write, const std::vector<FaultRecord>& faults) {
  constexpr Nanos margin = std::chrono::seconds(2),
                  shortest_outage = std::chrono::milliseconds(500);
  Nanos since = last_write;
  for (const FaultRecord& fault : faults)
    if (fault.applied != never) since = std::max(since, fault.healed);
  const bool is_outage =
      last_write >= Nanos{0} && now - last_write >= shortest_outage && since <= time_limit_;
  end_ = is_outage ? std::max(time_limit_, since + progress_limit + margin) : time_limit_;
}

Gen LoadEnd::apply_to(Gen load) const {
  return moving_time_limit([this] { return end_.load(); }, std::move(load));
}

}  // namespace clew
