#pragma once

#include <optional>

#include "harness/nemesis.h"
#include "nemesis/shapes.h"

namespace clew {

// Keeps a partial network in force until a write succeeds in it, and one of the fault's group.
class ProgressWait {
 public:
  // Each a little longer than it takes to become a finding: checkers/oracles/stall_limit.h.
  static constexpr Nanos in_partial_network = std::chrono::seconds(16);
  static constexpr Nanos in_bare_majority = std::chrono::seconds(36);

  // Only writes that are requested after the first call count.
  bool is_over(const Arena& arena);

 private:
  std::optional<Deadline> since_{};
};

// Whom each node reaches, itself included; n1 first. For "views" in the `hit` of such a network.
Value::List views_of(const Arena& arena, const Cut& cut);

}  // namespace clew
