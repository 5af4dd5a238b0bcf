#include "checkers/oracles/overload.h"

#include <algorithm>

namespace clew {

bool was_overloaded(Nanos from, Nanos to, const std::vector<CpuWait>& waits) {
  Nanos overloaded{};
  for (const CpuWait& wait : waits)
    if (wait.mean >= overload_wait)
      overloaded += std::max(Nanos{0}, std::min(wait.to, to) - std::max(wait.from, from));
  return 2 * overloaded > to - from;
}

}  // namespace clew
