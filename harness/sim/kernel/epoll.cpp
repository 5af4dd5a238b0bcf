#include "harness/sim/kernel/epoll.h"

#include <algorithm>

#include "harness/util/check.h"

namespace clew::sim {

Epoll::~Epoll() {
  while (!watches_.empty()) remove(watches_.begin());
  CLEW_CHECK(queue_.empty());
}

std::uint32_t Epoll::readiness() {
  const auto is_ready = [](const Watch* it) { return (it->file->readiness() & it->events) != 0; };
  return std::ranges::any_of(queue_, is_ready) ? EPOLLIN | EPOLLRDNORM : 0U;
}

int Epoll::control(int operation, OpenFile& file, int fd, const epoll_event& event) {
  if (&file == this) return -EINVAL;
  auto watch = watches_.find({&file, fd});
  if (operation == EPOLL_CTL_ADD) {
    if (watch != watches_.end()) return -EEXIST;
    if (reaches(file)) return -ELOOP;
    if (std::ranges::count(file.watchers, this) == 0) file.watchers.push_back(this);
    watch = watches_.emplace(std::pair(&file, fd), Watch{.file = &file}).first;
  } else if (operation != EPOLL_CTL_MOD && operation != EPOLL_CTL_DEL) {
    return -EINVAL;
  } else if (watch == watches_.end()) {
    return -ENOENT;
  }
  if (operation == EPOLL_CTL_DEL) return remove(watch), 0;
  watch->second.events = event.events | EPOLLERR | EPOLLHUP;
  watch->second.data = event.data.u64;
  if ((file.readiness() & watch->second.events) != 0) queue(watch->second);
  return 0;
}

std::vector<epoll_event> Epoll::take_events(std::size_t most) {
  std::vector<epoll_event> found;
  for (std::size_t left = queue_.size(); left > 0 && found.size() < most; --left) {
    Watch& watch = *queue_.front();
    queue_.pop_front();
    CLEW_CHECK(watch.is_queued);
    const std::uint32_t events = watch.file->readiness() & watch.events;
    watch.is_queued = events != 0 && (watch.events & (EPOLLET | EPOLLONESHOT)) == 0;
    if (watch.is_queued) queue_.push_back(&watch);
    if (events == 0) continue;
    found.push_back({events, {.u64 = watch.data}});
    if ((watch.events & EPOLLONESHOT) != 0) watch.events = 0;
  }
  return found;
}

void Epoll::see(OpenFile& file, std::uint32_t events) {
  for (auto it = first_watch_of(file); it != watches_.end() && it->second.file == &file; ++it)
    if ((events & it->second.events) != 0) queue(it->second);
}

void Epoll::forget(OpenFile& file) {
  for (auto it = first_watch_of(file); it != watches_.end() && it->second.file == &file;)
    remove(it++);
}

Epoll::Watches::iterator Epoll::first_watch_of(const OpenFile& file) {
  return watches_.lower_bound({&file, 0});
}

void Epoll::queue(Watch& watch) {
  if (!std::exchange(watch.is_queued, true)) queue_.push_back(&watch);
  notify(EPOLLIN | EPOLLRDNORM);
  CLEW_CHECK(queue_.size() <= watches_.size());
}

void Epoll::remove(Watches::iterator watch) {
  OpenFile& file = *watch->second.file;
  if (watch->second.is_queued) std::erase(queue_, &watch->second);
  watches_.erase(watch);
  const auto other = first_watch_of(file);
  if (other == watches_.end() || other->second.file != &file) std::erase(file.watchers, this);
}

// Whether an event of this instance is passed on to `other`.
bool Epoll::reaches(const OpenFile& other) const {
  return std::ranges::any_of(
      watchers, [&](const Epoll* watcher) { return watcher == &other || watcher->reaches(other); });
}

}  // namespace clew::sim
