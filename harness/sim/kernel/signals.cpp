#include "harness/sim/kernel/signals.h"

#include <sys/wait.h>

#include "harness/sim/kernel/kernel.h"
#include "harness/sim/kernel/signal_file.h"

namespace clew::sim {
namespace {

constexpr std::uint64_t ignored_by_default =
    signal_bit(SIGCHLD) | signal_bit(SIGURG) | signal_bit(SIGWINCH) | signal_bit(SIGCONT);
constexpr std::uint64_t stopping_by_default =
    signal_bit(SIGSTOP) | signal_bit(SIGTSTP) | signal_bit(SIGTTIN) | signal_bit(SIGTTOU);
constexpr int continued_status = 0xffff;

void set_stopped(Kernel& kernel, Process& process, bool is_stopped, int status) {
  if (std::exchange(process.is_stopped, is_stopped) == is_stopped) return;
  for (Thread* thread : process.threads) kernel.scheduler.update(*thread);
  kernel.processes.tell_parent(process, status);
}

// False if nothing is left for a thread to do. `sets`: of the thread that would get it.
bool needs_delivery(Kernel& kernel, Process& process, int signal, const SignalSets& sets) {
  const std::uint64_t bit = signal_bit(signal);
  if (signal == SIGKILL) return kernel.processes.end(process, SIGKILL), false;
  if (signal == SIGCONT) set_stopped(kernel, process, false, continued_status);
  if ((bit & stopping_by_default & ~sets.caught & ~sets.ignored) != 0)
    return set_stopped(kernel, process, true, W_STOPCODE(signal)), false;
  return (bit & (sets.blocked | sets.caught)) != 0 ||
         (bit & (sets.ignored | ignored_by_default)) == 0;
}

void alert(Kernel& kernel, Thread& thread) {
  thread.may_have_signal = true;
  if (thread.call) kernel.scheduler.wake(thread);
}

// Only a blocked signal stays pending for them.
void alert_signal_files(const Process& process, int signal, const SignalSets& sets) {
  if ((sets.blocked & signal_bit(signal)) == 0) return;
  for (const auto& [fd, entry] : process.descriptors.entries)
    if (auto* file = dynamic_cast<SignalFile*>(entry.emulated.get())) file->see(signal);
}

}  // namespace

siginfo_t signal_from(const Process& sender, int signal, int code) {
  siginfo_t info{};
  info.si_signo = signal;
  info.si_code = code;
  info.si_pid = sender.id;
  info.si_uid = sender.credentials.user.real;
  return info;
}

void signal_thread(Kernel& kernel, Thread& thread, const siginfo_t& signal) {
  Process& process = *thread.process;
  const SignalSets sets = kernel.interceptor.signals_of(thread.id);
  if (!needs_delivery(kernel, process, signal.si_signo, sets)) return;
  kernel.interceptor.send_signal(process.id, thread.id, signal);
  alert(kernel, thread);
  alert_signal_files(process, signal.si_signo, sets);
}

void signal_process(Kernel& kernel, Process& process, const siginfo_t& signal) {
  if (process.ending) return;
  const std::uint64_t bit = signal_bit(signal.si_signo);
  SignalSets sets;
  for (Thread* thread : process.threads) {
    sets = kernel.interceptor.signals_of(thread->id);
    if ((bit & ~sets.blocked) != 0 || (bit & thread->awaited_signals) != 0)
      return signal_thread(kernel, *thread, signal);
  }
  if (!needs_delivery(kernel, process, signal.si_signo, sets)) return;
  kernel.interceptor.send_signal(process.id, 0, signal);
  for (Thread* thread : process.threads) alert(kernel, *thread);
  alert_signal_files(process, signal.si_signo, sets);
}

SignalSets pending_signals(Kernel& kernel, Thread& thread) {
  if (!thread.may_have_signal) return {};
  const SignalSets sets = kernel.interceptor.signals_of(thread.id);
  thread.may_have_signal = sets.pending != 0;
  return sets;
}

bool has_signal_to_handle(Kernel& kernel, Thread& thread, std::optional<std::uint64_t> mask) {
  const SignalSets sets = pending_signals(kernel, thread);
  const std::uint64_t ignored = sets.ignored | (ignored_by_default & ~sets.caught);
  return (sets.pending & ~mask.value_or(sets.blocked) & ~ignored) != 0;
}

bool ignores_children(Kernel& kernel, const Process& process) {
  return !process.is_harness && !process.threads.empty() &&
         (kernel.interceptor.signals_of(process.threads[0]->id).ignored & signal_bit(SIGCHLD)) != 0;
}

}  // namespace clew::sim
