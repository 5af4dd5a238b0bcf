#pragma once

#include <utility>
#include <vector>

#include "harness/sim/intercept/interceptor.h"

namespace clew::sim {

// Memory that all guests share: the GuestClock, and code that reads it in place of the vDSO.
class ClockPage {
 public:
  ClockPage();
  ~ClockPage();
  ClockPage(const ClockPage&) = delete;
  ClockPage& operator=(const ClockPage&) = delete;

  GuestClock& clock() const { return *clock_; }
  // In a stopped guest, whose vDSO is at `vdso`.
  void install(Tid thread, Address vdso) const;

 private:
  int segment_ = -1;  // System V memory, which a guest can map without a descriptor.
  char* memory_ = nullptr;
  GuestClock* clock_ = nullptr;
  std::vector<std::pair<Address, Address>> jumps_{};  // Offsets: from the vDSO, into the page.
};

}  // namespace clew::sim
