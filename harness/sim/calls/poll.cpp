// poll, select and epoll.

#include <poll.h>
#include <sys/select.h>
#include <sys/syscall.h>

#include "harness/sim/kernel/call_table.h"
#include "harness/sim/kernel/epoll.h"
#include "harness/sim/kernel/kernel.h"

namespace clew::sim {
namespace {

constexpr std::size_t most_polled = 1U << 16U;

Nanos from_milliseconds(int timeout) {
  return timeout < 0 ? forever : std::chrono::milliseconds(timeout);
}

template <class Time>
Nanos timeout_at(const Call& call, Address timeout) {
  return timeout == 0 ? forever : span_of(call.get<Time>(timeout));
}

// An event loop that woke up for nothing wakes up later next time, unless it gets an event.
void begin_poll(Call& call, Nanos timeout) {
  constexpr Nanos longest_idle_tick = std::chrono::milliseconds(36);
  if (call.kernel.slows_polling_of(call.process) && call.thread.has_timed_out &&
      timeout < longest_idle_tick)
    timeout = std::min(4 * timeout, longest_idle_tick);
  call.time_out_after(call.kernel.with_slack(call.process, timeout));
}

// With a mask, the real call handles the signal. It finds no event, as placeholders have none.
Answer wait_for_events(Call& call, Address mask) {
  if (mask == 0) return call.wait(0, OnSignal::fail);
  const auto blocked = call.get<std::uint64_t>(mask);
  const Answer answer = has_signal_to_handle(call.kernel, call.thread, blocked)
                            ? pass_on
                            : call.wait(0, OnSignal::keep_waiting);
  call.thread.awaited_signals = answer.kind == Answer::Kind::wait ? ~blocked : 0;
  return answer;
}

// Fills in `revents`. A real file is always ready.
Answer poll_once(Call& call, std::vector<pollfd>& entries, Address mask) {
  int ready = 0;
  for (pollfd& entry : entries) {
    std::uint32_t events = 0;
    if (const auto file = call.process.descriptors.emulated(entry.fd)) {
      events = file->readiness();
      call.wake_on(file->waiters);
    } else if (entry.fd >= 0) {
      events =
          is_open(call.thread.id, entry.fd) ? POLLIN | POLLOUT | POLLRDNORM | POLLWRNORM : POLLNVAL;
    }
    entry.revents = static_cast<short>(static_cast<int>(events) &
                                       (entry.events | POLLERR | POLLHUP | POLLNVAL));
    ready += entry.revents != 0 ? 1 : 0;
  }
  call.thread.awaited_signals = 0;
  return ready > 0 ? ready : wait_for_events(call, mask);
}

Answer poll_array(Call& call, Address array, std::size_t count, Address mask) {
  if (count > most_polled) return -EINVAL;
  if (call.is_first_attempt) call.polled = call.get_array<pollfd>(array, count);
  std::vector<pollfd> entries = call.polled;
  const Answer answer = poll_once(call, entries, mask);
  if (answer.kind == Answer::Kind::result &&
      !std::ranges::equal(entries, call.polled, {}, &pollfd::revents, &pollfd::revents))
    call.write(array, entries.data(), count * sizeof(pollfd));
  return answer;
}

Answer sys_poll(Call& call, Address array, unsigned count, int timeout) {
  if (call.is_first_attempt) begin_poll(call, from_milliseconds(timeout));
  return poll_array(call, array, count, 0);
}

Answer sys_ppoll(Call& call, Address array, unsigned count, Address timeout, Address mask) {
  if (call.is_first_attempt) begin_poll(call, timeout_at<timespec>(call, timeout));
  return poll_array(call, array, count, mask);
}

// ---- select ----

Answer select_once(Call& call, int count, const std::array<Address, 3>& sets, Address mask) {
  constexpr std::array<short, 3> asked{POLLIN, POLLOUT, POLLPRI};
  constexpr std::array<short, 3> counted{POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};
  if (count < 0 || static_cast<std::size_t>(count) > most_polled) return -EINVAL;
  const std::size_t words = (static_cast<std::size_t>(count) + 63) / 64;
  std::vector<pollfd> entries;
  for (std::size_t set = 0; set < sets.size(); ++set) {
    if (sets[set] == 0) continue;
    const auto bits = call.get_array<std::uint64_t>(sets[set], words);
    for (int fd = 0; fd < count; ++fd)
      if ((bits[static_cast<std::size_t>(fd / 64)] >> fd % 64 & 1U) != 0)
        entries.push_back({fd, asked[set], 0});
  }
  Answer answer = poll_once(call, entries, mask);
  std::array<std::vector<std::uint64_t>, 3> results;
  results.fill(std::vector<std::uint64_t>(words));
  int ready = 0;
  for (const pollfd& entry : entries) {
    if ((entry.revents & POLLNVAL) != 0) return -EBADF;
    const auto set =
        static_cast<std::size_t>(std::ranges::find(asked, entry.events) - asked.begin());
    if ((entry.revents & counted[set]) == 0) continue;
    results[set][static_cast<std::size_t>(entry.fd / 64)] |= 1ULL << entry.fd % 64;
    ++ready;
  }
  if (answer.value > 0) answer = ready > 0 ? ready : wait_for_events(call, mask);
  if (answer.kind != Answer::Kind::result || answer.is_error()) return answer;
  for (std::size_t set = 0; set < sets.size(); ++set)
    if (sets[set] != 0) call.write(sets[set], results[set].data(), words * sizeof(std::uint64_t));
  return answer;
}

Answer sys_select(Call& call, int count, Address in, Address out, Address urgent, Address timeout) {
  if (call.is_first_attempt) begin_poll(call, timeout_at<timeval>(call, timeout));
  const Answer answer = select_once(call, count, {in, out, urgent}, 0);
  if (answer.kind == Answer::Kind::result && timeout != 0)
    call.put(timeout, to_timeval(call.time_left()));
  return answer;
}

Answer sys_pselect6(Call& call, int count, Address in, Address out, Address urgent, Address timeout,
                    Address mask_and_size) {
  if (call.is_first_attempt) begin_poll(call, timeout_at<timespec>(call, timeout));
  const Address mask = mask_and_size == 0 ? 0 : call.get<Address>(mask_and_size);
  const Answer answer = select_once(call, count, {in, out, urgent}, mask);
  if (answer.kind == Answer::Kind::result && timeout != 0)
    call.put(timeout, to_timespec(call.time_left()));
  return answer;
}

// ---- epoll ----

Answer sys_epoll_create1(Call& call, int flags) {
  if ((flags & ~EPOLL_CLOEXEC) != 0) return -EINVAL;
  return add_descriptor(call, std::make_shared<Epoll>(), flags != 0);
}

Answer sys_epoll_create(Call& call, int size) {
  return size <= 0 ? -EINVAL : sys_epoll_create1(call, 0);
}

Epoll& epoll_at(Call& call, int fd) {
  auto* epoll = dynamic_cast<Epoll*>(emulated_file(call, fd));
  if (epoll == nullptr) throw CallError{is_open(call.thread.id, fd) ? EINVAL : EBADF};
  return *epoll;
}

// EPOLLEXCLUSIVE may wake more than one waiter on Linux too, and EPOLLWAKEUP is about suspending.
Answer sys_epoll_ctl(Call& call, int epoll_fd, int operation, int fd, Address event) {
  Epoll& epoll = epoll_at(call, epoll_fd);
  const auto file = call.process.descriptors.emulated(fd);
  if (!file) return is_open(call.thread.id, fd) ? -EPERM : -EBADF;
  return epoll.control(operation, *file, fd,
                       operation == EPOLL_CTL_DEL ? epoll_event{} : call.get<epoll_event>(event));
}

Answer take_epoll_events(Call& call, int fd, Address to, int most, Address mask) {
  if (most <= 0) return -EINVAL;
  Epoll& epoll = epoll_at(call, fd);
  const std::vector<epoll_event> events = epoll.take_events(static_cast<std::size_t>(most));
  call.process.idle_files.see_poll(fd, call.file);
  if (events.empty()) {
    if (call.is_first_attempt && call.time_left() == Nanos{0})
      call.kernel.interceptor.add_shortcut(call.thread.id);
    call.wake_on(epoll.waiters);
    return wait_for_events(call, mask);
  }
  call.thread.awaited_signals = 0;
  call.write(to, events.data(), events.size() * sizeof(epoll_event));
  return events.size();
}

Answer sys_epoll_pwait(Call& call, int fd, Address to, int most, int timeout, Address mask) {
  if (call.is_first_attempt) begin_poll(call, from_milliseconds(timeout));
  return take_epoll_events(call, fd, to, most, mask);
}

Answer sys_epoll_wait(Call& call, int fd, Address to, int most, int timeout) {
  return sys_epoll_pwait(call, fd, to, most, timeout, 0);
}

Answer sys_epoll_pwait2(Call& call, int fd, Address to, int most, Address timeout, Address mask) {
  if (call.is_first_attempt) begin_poll(call, timeout_at<timespec>(call, timeout));
  return take_epoll_events(call, fd, to, most, mask);
}

}  // namespace

void add_poll_calls(CallTable& table) {
  table.emulate<sys_poll>(SYS_poll);
  table.emulate<sys_ppoll>(SYS_ppoll);
  table.emulate<sys_select>(SYS_select);
  table.emulate<sys_pselect6>(SYS_pselect6);
  table.emulate<sys_epoll_create>(SYS_epoll_create);
  table.emulate<sys_epoll_create1>(SYS_epoll_create1);
  table.emulate<sys_epoll_ctl>(SYS_epoll_ctl);
  table.emulate<sys_epoll_wait>(SYS_epoll_wait);
  table.emulate<sys_epoll_pwait>(SYS_epoll_pwait);
  table.emulate<sys_epoll_pwait2>(SYS_epoll_pwait2);
}

}  // namespace clew::sim
