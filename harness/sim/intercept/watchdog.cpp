#include "harness/sim/intercept/watchdog.h"

#include <sys/ptrace.h>

#include <ctime>
#include <utility>

#include "harness/sim/intercept/call_names.h"
#include "harness/sim/intercept/tracee.h"

namespace clew::sim {
namespace {

constexpr Nanos longest_exact_computation = std::chrono::seconds(3);
constexpr Nanos longest_computation = std::chrono::seconds(10);
constexpr Nanos longest_real_wait = std::chrono::seconds(10);

}  // namespace

// By the guest's processor time, so that a busy machine changes nothing.
Watchdog::Advice Watchdog::at_tick() {
  if (is_trusted_) return Advice::wait;
  const Nanos used = processor_time();
  if (ticks_++ == 0) first_use_ = used;
  const bool is_asleep = std::exchange(last_use_, used) == used && tracee::state(thread_) == 'S';
  blocked_ = is_asleep ? blocked_ + tick : Nanos{0};
  if (blocked_ > longest_real_wait)
    throw Unsupported("waits in " +
                      call_name(std::atol(tracee::proc_file(thread_, "syscall").c_str())) +
                      " for something outside the simulation");
  if (computed() > longest_computation) {
    tracee::request(PTRACE_INTERRUPT, thread_);
    tracee::await(thread_);
    throw Unsupported("has computed for " + format_duration(longest_computation) +
                      " without a system call, at " +
                      tracee::describe_address(thread_, tracee::registers(thread_).rip));
  }
  if (used - first_use_ > Nanos{0} && computed() > longest_exact_computation)
    return Advice::preempt;
  if (used - first_use_ < next_probe_) return Advice::wait;
  next_probe_ *= 4;
  return Advice::probe;
}

Nanos Watchdog::processor_time() const {
  clockid_t clock{};
  timespec used{};
  if (::clock_getcpuclockid(process_, &clock) == 0) ::clock_gettime(clock, &used);
  return std::chrono::seconds(used.tv_sec) + Nanos(used.tv_nsec);
}

}  // namespace clew::sim
