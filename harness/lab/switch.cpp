#include "harness/lab/switch.h"

#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <ctime>
#include <limits>

#include "harness/error.h"
#include "harness/util/check.h"
#include "harness/util/priority.h"

namespace clew {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::size_t ethernet_header = 14;
constexpr std::size_t largest_frame = 65536;
constexpr int frames_per_turn = 64;

void watch(const Fd& epoll, int fd, std::uint64_t id) {
  epoll_event event{};
  event.events = EPOLLIN;
  event.data.u64 = id;
  if (::epoll_ctl(epoll.get(), EPOLL_CTL_ADD, fd, &event) != 0)
    throw EnvironmentError(errno_text("epoll_ctl()", errno));
}

void drain(const Fd& fd) {
  std::uint64_t value = 0;
  [[maybe_unused]] const auto got = ::read(fd.get(), &value, sizeof value);
}

}  // namespace

Switch::Switch(std::vector<int> ports, Rng rng, Capture* capture)
    : ports_(std::move(ports)),
      nodes_(static_cast<int>(ports_.size()) - 1),
      capture_(capture),
      epoll_(::epoll_create1(EPOLL_CLOEXEC)),
      wake_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)),
      timer_(::timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK)),
      in_force_(nodes_),
      lanes_(ports_.size() * ports_.size(), ethernet_header, rng, *this),
      buffer_(largest_frame) {
  if (!epoll_ || !wake_ || !timer_) throw EnvironmentError(errno_text("epoll_create1()", errno));
  for (std::size_t i = 0; i < ports_.size(); ++i) watch(epoll_, ports_[i], i);
  watch(epoll_, wake_.get(), ports_.size());
  watch(epoll_, timer_.get(), ports_.size() + 1);
  thread_ = std::thread([this] { run(); });
}

Switch::~Switch() {
  stop_ = true;
  const std::uint64_t one = 1;
  [[maybe_unused]] const auto written = ::write(wake_.get(), &one, sizeof one);
  thread_.join();
}

// ---- Any thread ----

void Switch::overlay(const std::string& owner, const LinkMatrix& links) {
  CLEW_CHECK(links.nodes() == nodes_);
  std::unique_lock lock(mutex_);
  overlays_.insert_or_assign(owner, links);
  publish(lock);
}

void Switch::remove(const std::string& owner) {
  std::unique_lock lock(mutex_);
  if (overlays_.erase(owner) != 0) publish(lock);
}

void Switch::remove_all() {
  std::unique_lock lock(mutex_);
  overlays_.clear();
  publish(lock);
}

LinkMatrix Switch::in_force() const {
  const std::lock_guard lock(mutex_);
  return in_force_;
}

LinkCount Switch::count(int from, int to) const { return lanes_.count(link_index(from, to)); }

std::uint64_t Switch::let_go(int from, int to, std::uint64_t frames) {
  std::uint64_t done = 0;
  on_thread([&, link = link_index(from, to)] { done = lanes_.let_go(link, frames); });
  return done;
}

std::size_t Switch::reset_connections(const std::vector<std::pair<int, int>>& links) {
  std::size_t sent = 0;
  on_thread([&] {
    for (const auto& [from, to] : links)
      for (const auto& reset : retransmissions_[link_index(from, to)].reset())
        sent += deliver(link_index(to, from), reset) ? 1U : 0U;
  });
  return sent;
}

void Switch::strand(const std::string& owner, const std::vector<std::pair<int, int>>& links,
                    Deadline until) {
  on_thread([&] { stranded_.try_emplace(owner, links, until, direct_sender()); });
}

std::size_t Switch::stranded(const std::string& owner) {
  std::size_t connections = 0;
  on_thread([&] {
    if (const auto it = stranded_.find(owner); it != stranded_.end())
      connections = it->second.size();
  });
  return connections;
}

void Switch::deliver_stranded(const std::string& owner) {
  on_thread([&] {
    if (const auto taken = stranded_.extract(owner)) taken.mapped().deliver();
  });
}

void Switch::sever(const std::string& owner, const std::vector<std::pair<int, int>>& links,
                   std::uint32_t bytes) {
  on_thread([&] { severed_.try_emplace(owner, links, bytes, direct_sender()); });
}

bool Switch::has_severed(const std::string& owner) {
  bool severed = false;
  on_thread([&] { severed = severed_.contains(owner) && severed_.at(owner).is_severed(); });
  return severed;
}

void Switch::stop_severing(const std::string& owner) {
  on_thread([&] { severed_.erase(owner); });
}

void Switch::disturb(const std::string& owner, const std::vector<std::pair<int, int>>& links,
                     ConnectionTrouble trouble) {
  if (!trouble.hits_all || trouble.kind != ConnectionTrouble::Kind::hold)
    throw EnvironmentError(only_simulated);
  on_thread([&] { silenced_.try_emplace(owner, links); });
}

std::string Switch::disturbed(const std::string& owner) {
  bool has_hit = false;
  on_thread([&] { has_hit = silenced_.contains(owner) && silenced_.at(owner).has_lost_any(); });
  return has_hit ? "each node to its peers" : "";
}

void Switch::stop_disturbing(const std::string& owner) {
  on_thread([&] {
    if (const auto ended = silenced_.extract(owner))
      ended.mapped().retransmit([this](int from, int to, std::span<const char> frame) {
        lanes_.enter(link_index(from, to), frame);
      });
  });
}

void Switch::forget(int node, const std::vector<Flow>& flows) {
  on_thread([&] {
    forgotten_.add(node, flows);
    for (int to = 1; to <= nodes_; ++to) {
      Retransmissions& lost = retransmissions_[link_index(node, to)];
      for (const auto& reset : lost.reset()) deliver(link_index(to, node), reset);
      lost.take();
    }
  });
}

void Switch::tap(SendFrame see) {
  on_thread([&] { tap_ = std::move(see); });
}

SendFrame Switch::direct_sender() {
  return [this](int from, int to, std::span<const char> frame) {
    deliver(link_index(from, to), frame);
  };
}

void Switch::on_thread(const std::function<void()>& task) {
  std::unique_lock lock(mutex_);
  tasks_.push_back(&task);
  try {
    await_thread(lock);
  } catch (const HarnessError&) {
    std::erase(tasks_, &task);
    throw;
  }
}

std::uint64_t Switch::held(int from, int to) const { return lanes_.held(link_index(from, to)); }

void Switch::publish(std::unique_lock<std::mutex>& lock) {
  LinkMatrix links(nodes_);
  for (const auto& [owner, overlay] : overlays_) links.combine(overlay);
  in_force_ = links;
  await_thread(lock);
}

void Switch::await_thread(std::unique_lock<std::mutex>& lock) {
  const std::uint64_t mine = wanted_.fetch_add(1) + 1;
  const std::uint64_t one = 1;
  if (::write(wake_.get(), &one, sizeof one) < 0 && errno != EAGAIN)
    throw HarnessError(errno_text("write(eventfd)", errno));
  if (!applied_.wait_for(lock, seconds(2), [&] { return done_ >= mine; }))
    throw HarnessError("the switch did not take up a change of links within 2 s");
}

std::size_t Switch::link_index(int from, int to) const {
  CLEW_CHECK(from >= 0 && from <= nodes_ && to >= 0 && to <= nodes_);
  return static_cast<std::size_t>(from) * ports_.size() + static_cast<std::size_t>(to);
}

// ---- The switch's own thread ----

void Switch::run() {
  raise_thread_priority();  // Nodes that burn all processors must not look like a slow network.
  std::array<epoll_event, 64> events{};
  while (!stop_) {
    const int ready = ::epoll_wait(epoll_.get(), events.data(), events.size(), -1);
    for (int i = 0; i < ready; ++i) {
      const std::uint64_t id = events[static_cast<std::size_t>(i)].data.u64;
      if (id < ports_.size()) serve(static_cast<int>(id));
      if (id == ports_.size()) drain(wake_);
      if (id == ports_.size() + 1) {
        drain(timer_);
        armed_ = Deadline::max();
      }
      lanes_.deliver_due();
    }
    if (wanted_.load() != seen_) apply();
    const auto next = lanes_.next();
    if (next && *next < armed_) {
      armed_ = *next;
      const auto ns = std::chrono::duration_cast<Nanos>(next->time_since_epoch()).count();
      itimerspec when{};
      when.it_value = {ns / 1'000'000'000, ns % 1'000'000'000};
      ::timerfd_settime(timer_.get(), TFD_TIMER_ABSTIME, &when, nullptr);
    }
  }
}

void Switch::apply() {
  const std::lock_guard lock(mutex_);
  for (int from = 0; from <= nodes_; ++from)
    for (int to = 0; to <= nodes_; ++to) lanes_.set(link_index(from, to), in_force_.at(from, to));
  for (auto& [link, lost] : retransmissions_)
    if (!lanes_.at(link).hole)
      for (const auto& frame : lost.take())
        if (!forgotten_.is_stray_ack(static_cast<int>(link / ports_.size()),
                                     static_cast<int>(link % ports_.size()), frame))
          lanes_.enter(link, frame);
  for (const auto* task : tasks_) (*task)();
  tasks_.clear();
  done_ = seen_ = wanted_.load();
  applied_.notify_all();
}

void Switch::serve(int from) {
  for (int i = 0; i < frames_per_turn; ++i) {
    // Before every frame, so that a change never waits for a busy port.
    if (wanted_.load() != seen_) apply();
    const ssize_t got =
        ::read(ports_[static_cast<std::size_t>(from)], buffer_.data(), buffer_.size());
    if (got <= 0) return;
    forward(from, {buffer_.data(), static_cast<std::size_t>(got)});
  }
}

// MACs are 02:00:00:00:00:<port>, so there is nothing to learn.
void Switch::forward(int from, std::span<const char> frame) {
  if (frame.size() < ethernet_header) return;
  if ((frame[0] & 1) != 0) {
    for (int to = 0; to <= nodes_; ++to)
      if (to != from) lanes_.enter(link_index(from, to), frame);
    return;
  }
  const int to = static_cast<unsigned char>(frame[5]);
  if (frame[0] != 2 || to > nodes_ || to == from) return;
  if (forgotten_.intercept(from, to, frame, direct_sender())) return;
  if (tap_ && from != 0 && to != 0) tap_(from, to, frame);
  const std::size_t link = link_index(from, to);
  for (auto& [owner, connections] : stranded_)
    if (!lanes_.at(link).hole && connections.intercept(from, to, frame)) return;
  for (auto& [owner, connection] : severed_)
    if (!lanes_.at(link).hole && connection.intercept(from, to, frame)) return;
  for (auto& [owner, connections] : silenced_)
    if (connections.intercept(from, to, frame)) return;
  lanes_.enter(link, frame);
}

void Switch::lose(std::size_t link, std::span<const char> frame) {
  record(link, frame, true);
  if (lanes_.at(link).hole) retransmissions_[link].lost(frame);
}

bool Switch::deliver(std::size_t link, std::span<const char> frame) {
  const int to = ports_[link % ports_.size()];
  bool delivered = true;
  while (delivered && ::write(to, frame.data(), frame.size()) < 0)
    delivered = errno == EINTR;  // Otherwise the receiver's queue is full.
  record(link, frame, !delivered);
  return delivered;
}

void Switch::record(std::size_t link, std::span<const char> frame, bool dropped) const {
  if (capture_ == nullptr) return;
  capture_->add(std::chrono::system_clock::now().time_since_epoch(),
                static_cast<int>(link / ports_.size()), static_cast<int>(link % ports_.size()),
                frame, dropped);
}

}  // namespace clew
