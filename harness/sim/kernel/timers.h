#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <utility>

#include "harness/clock.h"
#include "harness/sim/intercept/interceptor.h"
#include "harness/util/check.h"

namespace clew::sim {

// Virtual time, and what is to happen in it. Equal times keep the order in which they were set.
class Timers {
 public:
  using Id = std::pair<Nanos, std::uint64_t>;

  explicit Timers(GuestClock& clock) : clock_(clock) {}

  Nanos now() const { return Nanos(clock_.now); }
  void advance(Nanos by) {
    CLEW_CHECK(by >= Nanos{0});
    clock_.now += by.count();
  }

  Id at(Nanos when, std::function<void()> action) {
    return pending_.emplace(Id{when, ++last_number_}, std::move(action)).first->first;
  }
  Id after(Nanos delay, std::function<void()> action) {
    return at(now() + delay, std::move(action));
  }
  void cancel(const Id& id) { pending_.erase(id); }  // Harmless if it has fired.

  void fire_due() {
    while (!pending_.empty() && pending_.begin()->first.first <= now())
      pending_.extract(pending_.begin()).mapped()();
  }
  // False if nothing will ever happen.
  bool skip_to_next() {
    if (pending_.empty()) return false;
    clock_.now = std::max(now(), pending_.begin()->first.first).count();
    return true;
  }

 private:
  GuestClock& clock_;
  std::map<Id, std::function<void()>> pending_{};
  std::uint64_t last_number_ = 0;
};

}  // namespace clew::sim
