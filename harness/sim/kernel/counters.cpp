#include "harness/sim/kernel/counters.h"

#include <cstring>

namespace clew::sim {
namespace {

constexpr std::uint64_t largest_count = UINT64_MAX - 1;

}  // namespace

std::uint32_t EventCounter::readiness() {
  return (count_ > 0 ? EPOLLIN : 0U) | (count_ < largest_count ? EPOLLOUT : 0U);
}

Answer EventCounter::read(Call& call, const Buffers& to) {
  if (size_of(to) < sizeof count_) return -EINVAL;
  if (count_ == 0) return would_block(call);
  const std::uint64_t taken = is_semaphore_ ? 1 : count_;
  call.scatter(to, 0, {reinterpret_cast<const char*>(&taken), sizeof taken});
  count_ -= taken;
  notify(EPOLLOUT);
  return sizeof taken;
}

Answer EventCounter::write(Call& call, const Buffers& from) {
  std::uint64_t count = 0;
  if (size_of(from) < sizeof count) return -EINVAL;
  std::memcpy(&count, call.gather(from, 0, sizeof count).data(), sizeof count);
  if (count > largest_count) return -EINVAL;
  if (count > largest_count - count_) return would_block(call);
  add(count);
  return sizeof count;
}

void EventCounter::add(std::uint64_t count) {
  count_ += count;
  notify(EPOLLIN);
}

void IntervalTimer::start(Nanos first, Nanos interval) {
  static constexpr Nanos shortest_interval = std::chrono::microseconds(1);
  stop();
  interval_ = interval;
  next_ = timers_.at(first, [this, first] {
    next_.reset();
    if (interval_ > Nanos{0}) start(first + std::max(interval_, shortest_interval), interval_);
    on_expiry_();
  });
}

void IntervalTimer::stop() {
  if (next_) timers_.cancel(*next_);
  next_.reset();
  interval_ = {};
}

Nanos IntervalTimer::time_left() const {
  return next_ ? std::max(next_->first - timers_.now(), Nanos{1}) : Nanos{0};
}

}  // namespace clew::sim
