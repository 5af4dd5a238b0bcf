// timer_create() and its kin.

#include <sys/syscall.h>

#include <csignal>

#include "harness/sim/kernel/call_table.h"
#include "harness/sim/kernel/kernel.h"
#include "harness/sim/kernel/signals.h"

namespace clew::sim {
namespace {

PosixTimer& posix_timer_of(Call& call, int id) {
  const auto found = call.process.posix_timers.find(id);
  if (found == call.process.posix_timers.end()) throw CallError{EINVAL};
  return found->second;
}

// Any thread, if the signal is for the process. Null if it is for one that has ended.
Thread* thread_for(Kernel& kernel, const Process& process, const sigevent& event) {
  if (event.sigev_notify != SIGEV_THREAD_ID) return process.threads.front();
  Thread* thread = kernel.scheduler.find(event._sigev_un._tid);
  return thread != nullptr && thread->process == &process ? thread : nullptr;
}

// Timers may share a signal. Once none is pending, all of theirs were delivered.
void note_deliveries(Kernel& kernel, Process& process, int signal) {
  for (Thread* thread : process.threads)
    if ((pending_signals(kernel, *thread).pending & signal_bit(signal)) != 0) return;
  for (auto& [id, timer] : process.posix_timers)
    if (timer.event.sigev_signo == signal && std::exchange(timer.is_queued, false))
      timer.earlier_overruns = std::exchange(timer.overruns, 0);
}

// A timer has at most one signal pending, and counts the other expirations.
void expire(Kernel& kernel, Process& process, int id) {
  constexpr int first_realtime_signal = 32;
  PosixTimer& timer = process.posix_timers.at(id);
  Thread* thread = thread_for(kernel, process, timer.event);
  if (timer.event.sigev_notify == SIGEV_NONE || thread == nullptr) return;
  if (timer.is_queued) note_deliveries(kernel, process, timer.event.sigev_signo);
  if (std::exchange(timer.is_queued, true)) {
    ++timer.overruns;
    return kernel.unmodelled.note(process.node, "si_overrun in the signal of a timer");
  }
  // Linux would deliver both, but the signals that we send merge unless they are real-time ones.
  if (const int number = timer.event.sigev_signo;
      number < first_realtime_signal &&
      (pending_signals(kernel, *thread).pending & signal_bit(number)) != 0)
    kernel.unmodelled.note(process.node, "a timer's signal while the same signal is pending");
  siginfo_t signal = signal_from(process, timer.event.sigev_signo, SI_TIMER);
  signal.si_timerid = id;
  signal.si_value = timer.event.sigev_value;
  if (timer.event.sigev_notify == SIGEV_THREAD_ID) return signal_thread(kernel, *thread, signal);
  signal_process(kernel, process, signal);
}

Answer sys_timer_create(Call& call, clockid_t clock, Address wanted, Address id_to) {
  constexpr std::size_t most_timers = 10'000;
  Process& process = call.process;
  (void)call.kernel.read_clock(process, clock);
  if (process.posix_timers.size() >= most_timers) return -EAGAIN;
  const int id = process.next_posix_timer++;
  sigevent event{};
  event.sigev_signo = SIGALRM;
  event.sigev_value.sival_int = id;
  if (wanted != 0) event = call.get<sigevent>(wanted);
  const int kind = event.sigev_notify;
  if (kind != SIGEV_NONE &&
      ((kind != SIGEV_SIGNAL && kind != SIGEV_THREAD && kind != SIGEV_THREAD_ID) ||
       event.sigev_signo <= 0 || event.sigev_signo >= NSIG ||
       thread_for(call.kernel, process, event) == nullptr))
    return -EINVAL;
  call.put(id_to, id);
  process.posix_timers[id] = {
      clock, event,
      std::make_unique<IntervalTimer>(call.kernel.timers, [&kernel = call.kernel, &process, id] {
        expire(kernel, process, id);
      })};
  return 0;
}

Answer sys_timer_gettime(Call& call, int id, Address to) {
  const IntervalTimer& timer = *posix_timer_of(call, id).timer;
  call.put(to, itimerspec{to_timespec(timer.interval()), to_timespec(timer.time_left())});
  return 0;
}

Answer sys_timer_settime(Call& call, int id, int flags, Address from, Address old) {
  PosixTimer& it = posix_timer_of(call, id);
  const auto wanted = call.get<itimerspec>(from);
  Nanos first = span_of(wanted.it_value);
  const Nanos interval = span_of(wanted.it_interval);
  if (old != 0) sys_timer_gettime(call, id, old);
  it.timer->stop();
  it.is_queued = false;
  it.overruns = it.earlier_overruns = 0;
  if (first == Nanos{0}) return 0;
  if (it.clock < 0 || it.clock == CLOCK_PROCESS_CPUTIME_ID || it.clock == CLOCK_THREAD_CPUTIME_ID)
    return call.note_unmodelled("timers of processor time"), 0;
  if ((flags & TIMER_ABSTIME) != 0) first -= call.kernel.read_clock(call.process, it.clock);
  it.timer->start(call.kernel.timers.now() + std::max(first, Nanos{0}), interval);
  return 0;
}

Answer sys_timer_getoverrun(Call& call, int id) {
  const PosixTimer& timer = posix_timer_of(call, id);
  if (timer.is_queued) note_deliveries(call.kernel, call.process, timer.event.sigev_signo);
  return timer.earlier_overruns;
}

Answer sys_timer_delete(Call& call, int id) {
  return call.process.posix_timers.erase(id) == 0 ? -EINVAL : 0;
}

}  // namespace

void add_posix_timer_calls(CallTable& table) {
  table.emulate<sys_timer_create>(SYS_timer_create);
  table.emulate<sys_timer_gettime>(SYS_timer_gettime);
  table.emulate<sys_timer_settime>(SYS_timer_settime);
  table.emulate<sys_timer_getoverrun>(SYS_timer_getoverrun);
  table.emulate<sys_timer_delete>(SYS_timer_delete);
}

}  // namespace clew::sim
