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

std::optional<Verdict> excuse_by_overload(std::optional<Verdict> verdict,
                                          const std::vector<Silence>& long_ones,
                                          const std::vector<CpuWait>& waits) {
  if (!verdict || verdict->outcome != Outcome::invalid) return verdict;
  if (long_ones.empty() ||
      !std::all_of(long_ones.begin(), long_ones.end(),
                   [&](const Silence& each) { return was_overloaded(each.from, each.to, waits); }))
    return verdict;
  verdict->outcome = Outcome::unknown;
  verdict->anomaly.clear();
  verdict->cause = {"no-progress,-but-this-machine-was-overloaded;-try-again-with-less-beside-it",
                    "no progress, but this machine was overloaded; try again with less beside it"};
  return verdict;
}

}  // namespace clew
