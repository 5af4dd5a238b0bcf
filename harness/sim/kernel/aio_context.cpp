#include "harness/sim/kernel/aio_context.h"

#include <algorithm>

#include "harness/sim/kernel/node_disk.h"

namespace clew::sim {

AioContext::~AioContext() {
  for (const Request& request : in_flight_) {
    timers_.cancel(request.timer);
    if (request.file) request.file->disk->end_sync(request.sync);
  }
}

void AioContext::submit(Request request, Nanos latency) {
  CLEW_CHECK(!is_full());
  const auto it = in_flight_.insert(in_flight_.end(), std::move(request));
  if (it->file) it->sync = it->file->disk->new_request();
  it->timer = timers_.after(it->file ? Nanos{0} : latency, [this, it] { advance(it); });
}

void AioContext::advance(std::list<Request>::iterator request) {
  constexpr Nanos longest_sleep = std::chrono::milliseconds(2);  // A fault that holds it may end.
  if (const RealFile* file = request->file.get()) {
    Nanos next_try{};
    const auto result = file->disk->try_sync(request->sync, file->shared.get(), request->data_only,
                                             request->range, next_try);
    if (!result) {
      request->timer = timers_.at(std::min(next_try, timers_.now() + longest_sleep),
                                  [this, request] { advance(request); });
      return;
    }
    if (*result < 0) request->completion.result = *result;
  }
  completed.push_back(request->completion);
  if (request->bell) request->bell->add(1);
  in_flight_.erase(request);
  waiters.wake_all();
}

}  // namespace clew::sim
