#pragma once

#include <sys/epoll.h>

#include <memory>

#include "harness/sim/kernel/descriptors.h"
#include "harness/sim/kernel/open_file.h"

namespace clew::sim {

// Finds the IdleFiles of a process, among those that it used last. An event loop polls once more
// before it sleeps and reads until EAGAIN, which makes up a third of a Go server's calls.
class IdleFileWatch {
 public:
  void see_poll(int fd, const std::shared_ptr<OpenFile>& epoll) { epoll_ = {fd, epoll}; }
  // After a read that returned data or EAGAIN.
  void see_read(int fd, const std::shared_ptr<OpenFile>& stream) { stream_ = {fd, stream}; }

  IdleFiles find(const Descriptors& descriptors) const {
    constexpr int answers = 4;  // Then a stop, so that a loop that only polls lets time pass.
    const auto epoll = idle(epoll_, descriptors), stream = idle(stream_, descriptors);
    return {answers, epoll ? epoll_.fd : -1, stream && stream->is_nonblocking() ? stream_.fd : -1};
  }

 private:
  struct Used {
    int fd = -1;
    std::weak_ptr<OpenFile> file{};
  };

  static std::shared_ptr<OpenFile> idle(const Used& used, const Descriptors& descriptors) {
    std::shared_ptr<OpenFile> file = used.file.lock();
    const bool is_idle = file && (file->readiness() & (EPOLLIN | EPOLLERR | EPOLLHUP)) == 0 &&
                         descriptors.emulated(used.fd) == file;
    return is_idle ? file : nullptr;
  }

  Used epoll_{}, stream_{};
};

}  // namespace clew::sim
