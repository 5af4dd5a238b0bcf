#pragma once

#include <deque>
#include <map>
#include <utility>
#include <vector>

#include "harness/sim/kernel/open_file.h"

namespace clew::sim {

class Epoll final : public OpenFile {
 public:
  Epoll() : OpenFile(O_RDWR) {}
  ~Epoll() override;

  std::uint32_t readiness() override;

  // epoll_ctl: 0 or -errno.
  int control(int operation, OpenFile& file, int fd, const epoll_event& event);
  std::vector<epoll_event> take_events(std::size_t most);

  // For the files that it watches.
  void see(OpenFile& file, std::uint32_t events);
  void forget(OpenFile& file);

 private:
  struct Watch {
    OpenFile* file = nullptr;
    std::uint32_t events = 0;  // 0 after a one-shot event.
    std::uint64_t data = 0;
    bool is_queued = false;
  };
  using Watches = std::map<std::pair<const OpenFile*, int>, Watch>;

  Watches::iterator first_watch_of(const OpenFile& file);
  void queue(Watch& watch);
  void remove(Watches::iterator watch);
  bool reaches(const OpenFile& other) const;

  Watches watches_{};
  std::deque<Watch*> queue_{};  // Those that may be ready.
};

}  // namespace clew::sim
