#include "reports/results/latency_histogram.h"

#include <algorithm>
#include <bit>
#include <cmath>

namespace clew {
namespace {

constexpr unsigned bucket_bits = 7;

std::size_t bucket_of(std::uint64_t nanos) {
  const auto shift = static_cast<unsigned>(std::bit_width(nanos >> (bucket_bits + 1)));
  return (std::size_t{shift} << bucket_bits) + (nanos >> shift);
}

std::uint64_t largest_in(std::size_t bucket) {
  const std::size_t shift = std::max<std::size_t>(bucket >> bucket_bits, 1) - 1;
  return ((bucket - (shift << bucket_bits) + 1) << shift) - 1;
}

}  // namespace

void LatencyHistogram::add(Nanos latency) {
  const auto nanos = static_cast<std::uint64_t>(latency.count());
  const std::size_t bucket = bucket_of(nanos);
  if (bucket >= buckets_.size()) buckets_.resize(bucket + 1);
  ++buckets_[bucket];
  ++count_;
  max_ = std::max(max_, nanos);
}

void LatencyHistogram::add(const LatencyHistogram& other) {
  buckets_.resize(std::max(buckets_.size(), other.buckets_.size()));
  for (std::size_t i = 0; i < other.buckets_.size(); ++i) buckets_[i] += other.buckets_[i];
  count_ += other.count_;
  max_ = std::max(max_, other.max_);
}

Nanos LatencyHistogram::percentile(double share) const {
  const auto rank =
      static_cast<std::uint64_t>(std::ceil(share * static_cast<double>(count_) - 1e-9));
  std::uint64_t below = 0;
  for (std::size_t i = 0; i < buckets_.size(); ++i) {
    below += buckets_[i];
    if (below >= std::max<std::uint64_t>(rank, 1)) return Nanos(std::min(largest_in(i), max_));
  }
  return Nanos{0};
}

}  // namespace clew
