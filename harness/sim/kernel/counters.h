#pragma once

#include <optional>

#include "harness/sim/kernel/open_file.h"
#include "harness/sim/kernel/timers.h"

namespace clew::sim {

// An eventfd.
class EventCounter : public OpenFile {
 public:
  EventCounter(std::uint64_t count, int flags, bool is_semaphore)
      : OpenFile(O_RDWR | (flags & O_NONBLOCK)), count_(count), is_semaphore_(is_semaphore) {}

  std::uint32_t readiness() override;
  Answer read(Call& call, const Buffers& to) override;
  Answer write(Call& call, const Buffers& from) override;
  void add(std::uint64_t count);

 protected:
  std::uint64_t count_;

 private:
  const bool is_semaphore_;
};

// Calls a function at a time, and then at an interval.
class IntervalTimer {
 public:
  IntervalTimer(Timers& timers, std::function<void()> on_expiry)
      : timers_(timers), on_expiry_(std::move(on_expiry)) {}
  ~IntervalTimer() { stop(); }
  IntervalTimer(const IntervalTimer&) = delete;
  IntervalTimer& operator=(const IntervalTimer&) = delete;

  void start(Nanos first, Nanos interval);  // An interval of zero: only once.
  void stop();
  Nanos time_left() const;  // Zero if it is stopped.
  Nanos interval() const { return interval_; }

 private:
  Timers& timers_;
  const std::function<void()> on_expiry_;
  std::optional<Timers::Id> next_{};
  Nanos interval_{};
};

// A timerfd.
class TimerCounter final : public EventCounter {
 public:
  TimerCounter(Timers& timers, clockid_t of, int flags)
      : EventCounter(0, flags, false), clock(of), timer(timers, [this] { add(1); }) {}

  std::uint32_t readiness() override { return EventCounter::readiness() & EPOLLIN; }
  Answer write(Call& /*call*/, const Buffers& /*from*/) override { return -EINVAL; }
  void clear() {
    timer.stop();
    count_ = 0;
  }

  const clockid_t clock;
  IntervalTimer timer;
};

}  // namespace clew::sim
