#pragma once

#include <sys/inotify.h>

#include <deque>
#include <map>
#include <string>

#include "harness/sim/kernel/open_file.h"

namespace clew::sim {

// An inotify instance. A real one finds the events. They come in the same order in each run, since
// one thread runs at a time and they are collected after each of its steps.
class Inotify final : public OpenFile {
 public:
  // Who has caused the events. The supervisor works on files for its guests.
  enum class Cause : std::uint8_t { guest, supervisor, supervisor_renaming };

  Inotify(Kernel& kernel, int node, int flags);
  ~Inotify() override;

  int add_watch(const std::string& path, std::uint32_t mask);  // Its number, or -errno.
  int remove_watch(int number);
  void collect(Cause cause);

  std::uint32_t readiness() override { return events_.empty() ? 0U : EPOLLIN | EPOLLRDNORM; }
  long readable_bytes() const override;
  Answer read(Call& call, const Buffers& to) override;

 private:
  struct Event {
    int watch = 0;
    std::uint32_t mask = 0, cookie = 0;
    std::string name{};  // With its padding.

    bool operator==(const Event&) const = default;
  };
  struct Watch {
    dev_t device = 0;
    ino_t inode = 0;
    int real = -1;  // None for a file of the host, which no guest can change.
    std::uint32_t mask = 0;
  };

  std::vector<Event> real_events() const;
  void restore_removals(std::vector<Event>& events, bool is_renaming) const;
  void report(int number, Event event);
  void enqueue(Event event);

  Kernel& kernel_;
  const Fd real_;
  int removals_ = -1;  // The real watch of the folder into which the disk model removes files.
  std::map<int, Watch> watches_{};
  int last_watch_ = 0;
  std::uint32_t real_cookie_ = 0, cookie_ = 0;  // Of the last rename.
  std::deque<Event> events_{};
};

}  // namespace clew::sim
