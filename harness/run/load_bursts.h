#pragma once

#include <map>
#include <mutex>
#include <optional>

#include "harness/generator.h"

namespace clew {

// Paces a light load, and lets each client send a few requests at once after something has changed,
// when bugs are most likely to show. Thread-safe.
class LoadBursts {
 public:
  // Without a `least_gap` between two bursts there are none.
  explicit LoadBursts(std::optional<Nanos> least_gap) : least_gap_(least_gap) {}

  bool is_on() const { return least_gap_.has_value(); }
  // True if a burst begins. Workers that wait should then ask again.
  bool see_change(Nanos now);
  // The next step of `load`, or a Wait. Unlike stagger(), it draws no operation ahead of its time.
  Next next(Generator& load, double rate, const Context& context);

 private:
  struct Turn {
    std::optional<Nanos> due{};
    int burst_left = 0;
  };

  const std::optional<Nanos> least_gap_;
  std::mutex mutex_;  // Guards all below.
  std::optional<Nanos> last_burst_{};
  Nanos free_slot_{};
  std::map<int, Turn> turns_{};  // By worker.
};

}  // namespace clew
