// What a program asks about its machine: processors, memory, randomness.

#include <sched.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <sys/utsname.h>

#include "harness/sim/kernel/call_table.h"
#include "harness/sim/kernel/kernel.h"
#include "harness/sim/kernel/proc_files.h"

namespace clew::sim {
namespace {

constexpr Nanos clock_tick = std::chrono::milliseconds(10);

Answer sys_getrandom(Call& call, Address to, std::size_t size) {
  constexpr std::size_t most = std::size_t{32} << 20U;
  const std::string bytes = call.kernel.random_bytes(call.process, std::min(size, most));
  call.write(to, bytes.data(), bytes.size());
  return bytes.size();
}

Answer sys_uname(Call& call, Address to) {
  utsname names{"Linux", "", "6.1.0", "#1 SMP", "x86_64", "(none)"};
  host_name_of(call.process).copy(names.nodename, sizeof names.nodename - 1);
  call.put(to, names);
  return 0;
}

Answer sys_sysinfo(Call& call, Address to) {
  struct sysinfo info {};
  info.uptime = to_timespec(call.kernel.read_clock(call.process, CLOCK_BOOTTIME)).tv_sec;
  info.totalram = machine_memory;
  info.freeram = machine_memory / 2;
  info.procs = 1;
  info.mem_unit = 1;
  call.put(to, info);
  return 0;
}

Answer sys_getrusage(Call& call, int who, Address to) {
  if (who < RUSAGE_CHILDREN || who > RUSAGE_THREAD) return -EINVAL;
  rusage usage{};
  if (who != RUSAGE_CHILDREN) usage.ru_utime = to_timeval(call.process.processor_time);
  call.put(to, usage);
  return 0;
}

Answer sys_times(Call& call, Address to) {
  if (to != 0) call.put(to, tms{call.process.processor_time / clock_tick, 0, 0, 0});
  return call.kernel.read_clock(call.process, CLOCK_MONOTONIC) / clock_tick;
}

Answer sys_sched_getaffinity(Call& call, Tid /*thread*/, std::size_t size, Address to) {
  const std::uint64_t mask = (1ULL << call.kernel.world.processors) - 1;
  if (size < sizeof mask) return -EINVAL;
  call.put(to, mask);
  return sizeof mask;
}

Answer sys_getcpu(Call& call, Address processor, Address memory_node) {
  for (const Address to : {processor, memory_node})
    if (to != 0) call.put(to, 0U);
  return 0;
}

Answer sys_sched_getparam(Call& call, Tid /*thread*/, Address to) {
  call.put(to, sched_param{});
  return 0;
}

Answer sys_getpriority(Call& /*call*/) { return 20; }  // The kernel's number for nice 0.

// It would tell the real processor. But once the harness has it, each of its threads must.
Answer sys_rseq(Call& call) { return call.process.is_harness ? Answer(pass_on) : -ENOSYS; }

}  // namespace

void add_machine_calls(CallTable& table) {
  table.emulate<sys_getrandom>(SYS_getrandom, Scope::local);
  table.emulate<sys_uname>(SYS_uname, Scope::local);
  table.emulate<sys_sysinfo>(SYS_sysinfo, Scope::local);
  table.emulate<sys_getrusage>(SYS_getrusage, Scope::local);
  table.emulate<sys_times>(SYS_times, Scope::local);
  table.emulate<sys_sched_getaffinity>(SYS_sched_getaffinity, Scope::local);
  table.emulate<sys_getcpu>(SYS_getcpu, Scope::local);
  table.emulate<sys_sched_getparam>(SYS_sched_getparam, Scope::local);
  table.emulate<sys_getpriority>(SYS_getpriority, Scope::local);
  table.emulate<sys_rseq>(SYS_rseq, Scope::local);
  // The seed alone chooses the next thread, and Linux promises no order either.
  table.ignore({SYS_sched_setaffinity, SYS_sched_setscheduler, SYS_sched_getscheduler,
                SYS_sched_setparam, SYS_sched_setattr, SYS_setpriority, SYS_ioprio_set,
                SYS_ioprio_get});
  table.leave_native({SYS_sched_get_priority_max, SYS_sched_get_priority_min});
  // As for any user but root.
  table.refuse_quietly<EPERM>({SYS_sethostname, SYS_setdomainname, SYS_reboot, SYS_syslog});
  // Linux can be built without each of these.
  table.refuse_quietly<ENOSYS>({SYS_perf_event_open, SYS_kcmp, SYS_sched_getattr, SYS_quotactl});
  constexpr long futex_waitv = 449, memfd_secret = 447, landlock_create_ruleset = 444;
  table.refuse<ENOSYS>({SYS_bpf, SYS_seccomp, SYS_add_key, SYS_request_key, SYS_keyctl, SYS_mq_open,
                        SYS_mq_unlink, SYS_msgget, SYS_modify_ldt, SYS_acct, futex_waitv,
                        memfd_secret, landlock_create_ruleset});
}

}  // namespace clew::sim
