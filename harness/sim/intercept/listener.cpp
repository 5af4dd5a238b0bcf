#include "harness/sim/intercept/listener.h"

#include <fcntl.h>
#include <linux/audit.h>
#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/time.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <csignal>

#include "harness/error.h"
#include "harness/sim/intercept/watchdog.h"

namespace clew::sim {
namespace {

std::atomic<bool> child_changed, tick_passed;
seccomp_notif next_notification;

// The kernel refuses a buffer that is not zeroed. So a signal ends receive() even if it comes
// between the look at the flags and the ioctl.
void end_receive(int signal) {
  (signal == SIGCHLD ? child_changed : tick_passed).store(true, std::memory_order_relaxed);
  next_notification.flags = 1;
}

bool take_flag(std::atomic<bool>& flag) {
  return flag.load(std::memory_order_relaxed) && flag.exchange(false);
}

void tick_every(Nanos period) {
  const timeval time{0, std::chrono::duration_cast<std::chrono::microseconds>(period).count()};
  const itimerval timer{time, time};
  ::setitimer(ITIMER_REAL, &timer, nullptr);
}

void send_response(const Fd& listener, seccomp_notif_resp response) {
  while (::ioctl(listener.get(), SECCOMP_IOCTL_NOTIF_SEND, &response) != 0)
    if (errno != EINTR) throw EnvironmentError("a simulated process was killed from outside");
}

}  // namespace

Listener::Listener(Fd fd) : fd_(std::move(fd)) {
  // Guest and supervisor take turns, so each wakes the other on its own processor. Linux 6.6.
  constexpr unsigned long set_flags = SECCOMP_IOW(4, std::uint64_t), synchronous_wake_up = 1;
  ::ioctl(fd_.get(), set_flags, synchronous_wake_up);
  struct sigaction action {};
  action.sa_handler = end_receive;
  action.sa_flags = SA_RESTART;
  sigset_t both{};
  sigemptyset(&both);
  for (const int signal : {SIGCHLD, SIGALRM}) {
    ::sigaction(signal, &action, nullptr);
    sigaddset(&both, signal);
  }
  ::sigprocmask(SIG_UNBLOCK, &both, nullptr);
  tick_every(Watchdog::tick);
}

Listener::~Listener() { tick_every(Nanos{0}); }

std::optional<Listener::Notification> Listener::receive() {
  next_notification = {};
  std::atomic_signal_fence(std::memory_order_seq_cst);
  if (child_changed.load(std::memory_order_relaxed) || tick_passed.load(std::memory_order_relaxed))
    return std::nullopt;
  if (::ioctl(fd_.get(), SECCOMP_IOCTL_NOTIF_RECV, &next_notification) != 0) return std::nullopt;
  const seccomp_data& data = next_notification.data;
  if (data.arch != AUDIT_ARCH_X86_64) throw Unsupported("makes a 32-bit system call");
  Notification found{next_notification.id, static_cast<Tid>(next_notification.pid), {data.nr}};
  std::ranges::copy(data.args, found.call.args.begin());
  found.returns_to = data.instruction_pointer;
  return found;
}

bool Listener::take_child_change() { return take_flag(child_changed); }
bool Listener::take_tick() { return take_flag(tick_passed); }

void Listener::reply(std::uint64_t id, long result) {
  send_response(fd_, {id, std::max(result, 0L), static_cast<int>(std::min(result, 0L)), 0});
}

void Listener::pass_on(std::uint64_t id) {
  send_response(fd_, {id, 0, 0, SECCOMP_USER_NOTIF_FLAG_CONTINUE});
}

int Listener::add_descriptor(std::uint64_t id, int fd, int number, bool close_on_exec) {
  seccomp_notif_addfd request{
      .id = id,
      .flags = number < 0 ? 0 : static_cast<std::uint32_t>(SECCOMP_ADDFD_FLAG_SETFD),
      .srcfd = static_cast<std::uint32_t>(fd),
      .newfd = static_cast<std::uint32_t>(std::max(number, 0)),
      .newfd_flags = close_on_exec ? std::uint32_t{O_CLOEXEC} : 0};
  const int added = ::ioctl(fd_.get(), SECCOMP_IOCTL_NOTIF_ADDFD, &request);
  return added < 0 ? -errno : added;
}

}  // namespace clew::sim
