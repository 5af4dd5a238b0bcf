#pragma once

#include <atomic>
#include <vector>

#include "harness/run_event.h"

namespace clew {

// Passes each event of a run to all subscribers, on the thread that publishes it. A subscriber may
// publish too.
class RunStream {
 public:
  // Before the first event.
  void subscribe(Subscriber& subscriber) { subscribers_.push_back(&subscriber); }

  void publish(const RunEvent& event) {
    const Delivery delivery(deliveries_);
    if (is_closed_) return;
    std::visit(
        [this](const auto& it) {
          for (Subscriber* subscriber : subscribers_) subscriber->on(it);
        },
        event);
  }

  // When this returns, no subscriber is being called or will be.
  void close() {
    is_closed_ = true;
    while (deliveries_ > 0) sleep_for(std::chrono::milliseconds(1), {});
  }

 private:
  struct Delivery {
    explicit Delivery(std::atomic<int>& all) : count(all) { ++count; }
    ~Delivery() { --count; }
    std::atomic<int>& count;
  };

  std::vector<Subscriber*> subscribers_{};
  std::atomic<int> deliveries_ = 0;
  std::atomic<bool> is_closed_ = false;
};

}  // namespace clew
