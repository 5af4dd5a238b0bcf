#pragma once

#include <utility>
#include <vector>

#include "harness/sim/intercept/shared_code.h"

namespace clew::sim {

// Memory that all guests share: the GuestClock, and code that reads it in place of the vDSO.
class ClockPage {
 public:
  ClockPage();

  GuestClock& clock() const { return *clock_; }
  // In a stopped guest, whose vDSO is at `vdso`.
  void install(Tid thread, Address vdso) const;

 private:
  const SharedCode memory_{};
  GuestClock* const clock_;
  std::vector<std::pair<Address, Address>> jumps_{};  // Offsets: from the vDSO, into the page.
};

}  // namespace clew::sim
