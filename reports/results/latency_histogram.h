#pragma once

#include <cstdint>
#include <vector>

#include "harness/clock.h"

namespace clew {

// Any number of latencies in a few kilobytes: 128 buckets for each power of two.
class LatencyHistogram {
 public:
  void add(Nanos latency);
  void add(const LatencyHistogram& other);

  std::uint64_t count() const { return count_; }
  // By nearest rank, rounded up by less than 1 %; 0 of none. The maximum is exact.
  Nanos percentile(double share) const;

 private:
  std::vector<std::uint64_t> buckets_;
  std::uint64_t count_ = 0, max_ = 0;
};

}  // namespace clew
