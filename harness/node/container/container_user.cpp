#include "harness/node/container/container_user.h"

#include <poll.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <array>
#include <csignal>

#include "harness/node/container/emulated_root.h"
#include "harness/node/disk/sync_calls.h"

namespace clew {

ContainerUser::ContainerUser(const Container& container, int sync_calls_to)
    : maps_(container.user, container.group),
      disk_(sync_calls_to < 0 ? -1 : ::fcntl(sync_calls_to, F_DUPFD_CLOEXEC, 3)) {
  if (container.user != 0) return;
  // A process can have only one listener, so ours gets the disk's calls too.
  filter_ =
      EmulatedRoot::filter(disk_ ? std::vector<long>{SYS_sync, SYS_syncfs} : std::vector<long>{});
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0)
    throw EnvironmentError(errno_text("socketpair()", errno));
  ours_ = Fd(ends[0]);
  theirs_ = Fd(ends[1]);
  stop_ = make_pipe();
  std::vector<gid_t> groups{container.group};
  groups.insert(groups.end(), container.groups.begin(), container.groups.end());
  thread_ = std::thread([this, groups] { serve(groups); });
}

// A byte, since a child that has not called exec yet may still hold the pipe open.
ContainerUser::~ContainerUser() {
  if (!thread_.joinable()) return;
  [[maybe_unused]] const auto written = ::write(stop_.writes.get(), "", 1);
  thread_.join();
}

bool ContainerUser::become() const {
  if (filter_.empty() && disk_) hand_over_sync_calls(disk_.get());
  if (::unshare(CLONE_NEWUSER) != 0) return false;
  // Where the kernel refuses the filter, root stays root.
  return (!filter_.empty() && hand_over_calls(filter_, theirs_.get())) || maps_.write();
}

void ContainerUser::serve(const std::vector<gid_t>& groups) const {
  sigset_t all{};
  sigfillset(&all);
  ::pthread_sigmask(SIG_BLOCK, &all, nullptr);
  const auto has_news = [&](const Fd& from) {
    std::array<pollfd, 2> waiting{{{from.get(), POLLIN, 0}, {stop_.reads.get(), POLLIN, 0}}};
    while (::poll(waiting.data(), waiting.size(), -1) < 0 && errno == EINTR) {}
    return waiting[1].revents == 0 && (waiting[0].revents & POLLIN) != 0;
  };
  Fd listener;
  std::array<char, 1> word{};
  if (!has_news(ours_) || receive_with_listener(ours_.get(), word, listener) <= 0) return;
  EmulatedRoot root(groups);
  while (has_news(listener)) {
    seccomp_notif call{};
    if (::ioctl(listener.get(), SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) continue;  // It was killed.
    if ((call.data.nr == SYS_sync || call.data.nr == SYS_syncfs) &&
        forward_sync_call(disk_.get(), listener, call))
      continue;
    seccomp_notif_resp response = root.answer(call);
    ::ioctl(listener.get(), SECCOMP_IOCTL_NOTIF_SEND, &response);
  }
}

}  // namespace clew
