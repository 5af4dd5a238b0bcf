#include "harness/node/clock/clock_bender.h"

#include <cstdint>

#include "harness/error.h"
#include "harness/node/clock/clock_course.h"

namespace clew {
namespace {

constexpr Nanos drift_step = std::chrono::milliseconds(10);

}  // namespace

ClockBender::ClockBender(const ClockCourse& course) : course_(course), since_(Clock::now()) {
  if (course_.kind != ClockCourse::Kind::jump)
    changer_ = std::jthread([this](const std::stop_token& stop) { change(stop); });
}

ClockBender::~ClockBender() { stop_changing(); }

ClockOffsets ClockBender::offsets_now() const {
  return offsets_after(course_, Clock::now() - since_);
}

void ClockBender::bend(pid_t pid, Deadline deadline) {
  const std::lock_guard lock(mutex_);
  if (!bent_.contains(pid)) bent_.emplace(pid, ClockPatch::live(pid, offsets_now(), deadline));
}

void ClockBender::bend_new(pid_t pid) {
  const std::lock_guard lock(mutex_);
  try {
    bent_.insert_or_assign(pid, ClockPatch::before_start(pid, offsets_now()));
  } catch (const HarnessError& e) { trouble_ = e.what(); }
}

void ClockBender::change(const std::stop_token& stop) {
  const Nanos step = course_.kind == ClockCourse::Kind::strobe ? course_.every : drift_step;
  for (std::int64_t turn = 1; !stop.stop_requested(); ++turn) {
    std::this_thread::sleep_until(since_ + turn * step);
    const std::lock_guard lock(mutex_);
    const ClockOffsets now = offsets_now();
    for (auto& [pid, patch] : bent_) {
      try {
        patch.set(now);
      } catch (const HarnessError& e) { trouble_ = e.what(); }
    }
  }
}

void ClockBender::stop_changing() {
  changer_.request_stop();
  if (changer_.joinable()) changer_.join();
}

void ClockBender::straighten(Deadline deadline) {
  stop_changing();
  const std::lock_guard lock(mutex_);
  std::string trouble;  // One clock that cannot be put back keeps no other wrong.
  for (auto it = bent_.begin(); it != bent_.end();) {
    try {
      it->second.restore(deadline);
      it = bent_.erase(it);
    } catch (const HarnessError& e) {
      trouble = e.what();
      ++it;
    }
  }
  if (!trouble.empty()) throw HarnessError(trouble);
}

std::string ClockBender::trouble() const {
  const std::lock_guard lock(mutex_);
  return trouble_;
}

}  // namespace clew
