#pragma once

#include <cstdint>
#include <deque>
#include <list>
#include <memory>
#include <optional>

#include "harness/sim/kernel/counters.h"
#include "harness/sim/kernel/descriptors.h"
#include "harness/sim/kernel/timers.h"
#include "harness/sim/kernel/wait_queue.h"

namespace clew::sim {

// A context of Linux AIO. A request moves its bytes when it is submitted. It completes later, and
// only then has a synchronous write or an fsync made anything durable.
class AioContext {
 public:
  struct Completion {  // struct io_event
    std::uint64_t data = 0, request = 0;
    std::int64_t result = 0, second_result = 0;
  };
  struct Request {
    Completion completion{};
    std::shared_ptr<EventCounter> bell{};
    std::shared_ptr<RealFile> file{};  // On a NodeDisk, to be synced; or null.
    bool data_only = false;
    FileRange range{};
    Tid sync = 0;
    Timers::Id timer{};
  };

  AioContext(Timers& timers, std::size_t capacity) : timers_(timers), capacity_(capacity) {}
  ~AioContext();  // What is in flight never becomes durable.
  AioContext(const AioContext&) = delete;
  AioContext& operator=(const AioContext&) = delete;

  bool is_full() const { return in_flight_.size() + completed.size() >= capacity_; }
  bool is_idle() const { return in_flight_.empty(); }
  void submit(Request request, Nanos latency);  // A sync takes its own time instead.

  std::deque<Completion> completed{};
  WaitQueue waiters{};

 private:
  void advance(std::list<Request>::iterator request);

  Timers& timers_;
  const std::size_t capacity_;
  std::list<Request> in_flight_{};
};

}  // namespace clew::sim
