#include <sys/signalfd.h>
#include <sys/syscall.h>

#include "harness/sim/calls/process_handle.h"
#include "harness/sim/kernel/call_table.h"
#include "harness/sim/kernel/kernel.h"
#include "harness/sim/kernel/signal_file.h"

namespace clew::sim {
namespace {

// A server may signal only its own node, and nobody but itself may signal the harness.
bool may_signal(const Process& sender, const Process& receiver) {
  return sender.is_harness || (receiver.node == sender.node && !receiver.is_harness);
}

template <class Fits>
Answer signal_all_that(Call& call, int signal, const Fits& fits) {
  if (signal < 0 || signal >= NSIG) return -EINVAL;
  const std::vector<Process*> receivers = call.kernel.processes.all_that(
      [&](const Process& it) { return may_signal(call.process, it) && fits(it); });
  if (signal != 0)
    for (Process* receiver : receivers)
      signal_process(call.kernel, *receiver, signal_from(call.process, signal));
  return receivers.empty() ? -ESRCH : 0;
}

Answer sys_kill(Call& call, pid_t id, int signal) {
  const pid_t group = id == 0 ? call.process.group : -id;
  // As Process::signal() promises.
  const bool is_for_service = call.process.is_harness && id < -1;
  const bool is_for_all = signal == SIGKILL || signal == SIGSTOP || signal == SIGCONT;
  return signal_all_that(call, signal, [&](const Process& it) {
    if (id == -1) return &it != &call.process;
    const bool is_daemon = it.parent == 0;
    return it.id == id || it.group == group ||
           (is_for_service && it.service == group &&
            (is_for_all || (signal == SIGTERM && is_daemon)));
  });
}

Answer sys_pidfd_send_signal(Call& call, int fd, int signal) {
  return sys_kill(call, ProcessHandle::at(call, fd).process, signal);
}

Answer sys_tkill(Call& call, Tid id, int signal) {
  if (signal < 0 || signal >= NSIG) return -EINVAL;
  Thread* thread = call.kernel.scheduler.find(id);
  if (thread == nullptr || !may_signal(call.process, *thread->process)) return -ESRCH;
  if (signal != 0) signal_thread(call.kernel, *thread, signal_from(call.process, signal, SI_TKILL));
  return 0;
}

Answer sys_tgkill(Call& call, pid_t process, Tid id, int signal) {
  const Thread* thread = call.kernel.scheduler.find(id);
  return thread == nullptr || thread->process->id != process ? -ESRCH : sys_tkill(call, id, signal);
}

// Once a signal is pending, the real kernel answers the next two at once.

Answer sys_rt_sigtimedwait(Call& call, Address set, Address /*info*/, Address timeout) {
  if (call.is_first_attempt && timeout != 0)
    call.time_out_after(span_of(call.get<timespec>(timeout)));
  const auto awaited = call.get<std::uint64_t>(set);
  call.thread.may_have_signal = true;  // One for the process may be older than this thread.
  const Answer answer = (pending_signals(call.kernel, call.thread).pending & awaited) != 0
                            ? pass_on
                            : call.wait(-EAGAIN, OnSignal::fail);
  call.thread.awaited_signals = answer.kind == Answer::Kind::wait ? awaited : 0;
  return answer;
}

Answer sys_rt_sigsuspend(Call& call, Address set) {
  const auto mask = call.get<std::uint64_t>(set);
  call.thread.may_have_signal = true;
  const bool is_over = has_signal_to_handle(call.kernel, call.thread, mask);
  call.thread.awaited_signals = is_over ? 0 : ~mask;
  return is_over ? pass_on : Answer::Kind::wait;
}

Answer sys_pause(Call& call) { return call.wait(0, OnSignal::fail); }

Answer sys_signalfd4(Call& call, int fd, Address set, std::size_t set_size, int flags) {
  if (set_size != sizeof(std::uint64_t) || (flags & ~(SFD_NONBLOCK | SFD_CLOEXEC)) != 0)
    return -EINVAL;
  const auto file =
      fd == -1 ? std::make_shared<SignalFile>(call.kernel, flags)
               : std::dynamic_pointer_cast<SignalFile>(call.process.descriptors.emulated(fd));
  if (!file) return is_open(call.thread.id, fd) ? -EINVAL : -EBADF;
  file->set_mask(call.get<std::uint64_t>(set));
  return fd == -1 ? add_descriptor(call, file, (flags & SFD_CLOEXEC) != 0) : fd;
}

Answer sys_signalfd(Call& call, int fd, Address set, std::size_t set_size) {
  return sys_signalfd4(call, fd, set, set_size, 0);
}

}  // namespace

void add_signal_calls(CallTable& table) {
  table.emulate<sys_kill>(SYS_kill);
  table.emulate<sys_pidfd_send_signal>(SYS_pidfd_send_signal);
  table.emulate<sys_tkill>(SYS_tkill);
  table.emulate<sys_tgkill>(SYS_tgkill);
  table.emulate<sys_rt_sigtimedwait>(SYS_rt_sigtimedwait);
  table.emulate<sys_rt_sigsuspend>(SYS_rt_sigsuspend);
  table.emulate<sys_pause>(SYS_pause);
  table.emulate<sys_signalfd>(SYS_signalfd);
  table.emulate<sys_signalfd4>(SYS_signalfd4);
  table.leave_native({SYS_rt_sigaction, SYS_rt_sigprocmask, SYS_rt_sigreturn, SYS_rt_sigpending,
                      SYS_sigaltstack, SYS_restart_syscall});
}

}  // namespace clew::sim
