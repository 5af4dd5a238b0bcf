#include "harness/node/clock/clock_bender.h"

#include <algorithm>
#include <utility>

#include "harness/error.h"
#include "harness/node/clock/clock_course.h"
#include "harness/node/clock/layout.h"
#include "harness/node/process.h"

namespace clew {
namespace {

constexpr Nanos drift_step = std::chrono::milliseconds(10);
constexpr Nanos family_step = std::chrono::milliseconds(50);
constexpr Nanos member_patience = std::chrono::milliseconds(200);

bool has_memory(pid_t pid) {
  const char state = state_letter("/proc/" + std::to_string(pid) + "/stat");
  return state != 'Z' && state != 'X' && state != '?';
}

}  // namespace

ClockBender::ClockBender(const ClockCourse& course) : course_(course), since_(Clock::now()) {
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

void ClockBender::follow(Family family) {
  const std::lock_guard lock(mutex_);
  families_.push_back(std::move(family));
  bend_families();
}

// A patch ends with its process, or at an exec.
void ClockBender::set_offsets() {
  const ClockOffsets now = offsets_now();
  for (auto it = bent_.begin(); it != bent_.end();) {
    bool is_there = true;
    try {
      is_there = it->second.set(now);
    } catch (const HarnessError& e) { trouble_ = e.what(); }
    it = is_there ? std::next(it) : bent_.erase(it);
  }
}

// One failure says little: the process may have been in an exec, or at its end.
void ClockBender::bend_families() {
  const std::set<pid_t> unbent_before = std::exchange(unbent_, {});
  family_trouble_.clear();
  for (const Family& family : families_)
    for (const pid_t pid : family()) try {
        if (!bent_.contains(pid) && has_memory(pid))
          bent_.emplace(pid, ClockPatch::live(pid, offsets_now(), Clock::now() + member_patience));
      } catch (const HarnessError& e) {
        unbent_.insert(pid);
        if (unbent_before.contains(pid)) family_trouble_ = e.what();
      }
}

void ClockBender::change(const std::stop_token& stop) {
  const Nanos step = course_.kind == ClockCourse::Kind::strobe  ? course_.every
                     : course_.kind == ClockCourse::Kind::drift ? drift_step
                                                                : family_step;
  Deadline next_look = since_ + family_step;
  for (Deadline turn = since_ + step; sleep_until(std::min(turn, next_look), stop);) {
    const std::lock_guard lock(mutex_);
    if (Clock::now() >= turn) turn += step;
    set_offsets();
    if (Clock::now() < next_look) continue;
    bend_families();
    next_look = Clock::now() + family_step;
  }
}

// Children that have inherited a patch since the last look. False if there is none.
bool ClockBender::adopt_heirs(Deadline deadline) {
  const std::size_t before = bent_.size();
  for (const Family& family : families_)
    for (const pid_t pid : family()) try {
        if (!bent_.contains(pid) && is_patched(Vdso::of(pid, ProcessMemory(pid))))
          bent_.emplace(pid, ClockPatch::live(pid, {}, deadline));
      } catch (const HarnessError&) { continue; }  // It is gone, or was never within our reach.
  return bent_.size() > before;
}

void ClockBender::stop_changing() {
  changer_.request_stop();
  if (changer_.joinable()) changer_.join();
}

void ClockBender::straighten(Deadline deadline) {
  stop_changing();
  const std::lock_guard lock(mutex_);
  std::string trouble;  // One clock that cannot be put back keeps no other wrong.
  do {
    for (auto it = bent_.begin(); it != bent_.end();) {
      try {
        it->second.restore(deadline);
        it = bent_.erase(it);
      } catch (const HarnessError& e) {
        trouble = e.what();
        ++it;
      }
    }
  } while (left(deadline) > Nanos{0} && adopt_heirs(deadline));
  if (!trouble.empty()) throw HarnessError(trouble);
}

std::string ClockBender::trouble() const {
  const std::lock_guard lock(mutex_);
  return trouble_.empty() ? family_trouble_ : trouble_;
}

}  // namespace clew
