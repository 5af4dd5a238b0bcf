#pragma once

#include <sys/eventfd.h>

#include <functional>
#include <memory>
#include <thread>

#include "harness/sim/kernel/process.h"

namespace clew::sim {

// An eventfd by which the supervisor wakes a thread of the harness.
class Bell {
 public:
  int descriptor() const { return fd_.get(); }
  // In the supervisor. Null for a negative descriptor.
  static std::shared_ptr<EventCounter> at(const Call& call, int descriptor) {
    return std::static_pointer_cast<EventCounter>(call.process.descriptors.emulated(descriptor));
  }

  // Calls it after one ring or several. The bell must outlive the thread.
  std::jthread listen(std::function<void()> on_ring) const {
    return std::jthread(
        [fd = fd_.get(), on_ring = std::move(on_ring)](const std::stop_token& stop) {
          const std::stop_callback wake(stop, [fd] { ::eventfd_write(fd, 1); });
          for (eventfd_t rings = 0; ::eventfd_read(fd, &rings) == 0 && !stop.stop_requested();)
            on_ring();
        });
  }

 private:
  Fd fd_{::eventfd(0, EFD_CLOEXEC)};
};

}  // namespace clew::sim
