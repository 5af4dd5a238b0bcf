#include "harness/sim/kernel/open_file.h"

#include "harness/sim/kernel/epoll.h"

namespace clew::sim {

OpenFile::~OpenFile() {
  while (!watchers.empty()) watchers.back()->forget(*this);
}

void OpenFile::notify(std::uint32_t events) {
  waiters.wake_all();
  for (Epoll* watcher : watchers) watcher->see(*this, events);
}

Answer OpenFile::would_block(Call& call, bool dont_wait) {
  if (dont_wait || is_nonblocking()) return -EAGAIN;
  call.wake_on(waiters);
  return call.wait(-EAGAIN, OnSignal::restart);
}

}  // namespace clew::sim
