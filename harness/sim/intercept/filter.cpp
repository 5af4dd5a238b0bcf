#include "harness/sim/intercept/filter.h"

#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstdint>

namespace clew::sim {
namespace {

// Otherwise a signal cancels a call that the supervisor has already begun. Linux 5.19.
constexpr unsigned long wait_killable_after_receive = 1UL << 5;

sock_filter load_field(std::size_t offset) {
  return {BPF_LD | BPF_W | BPF_ABS, 0, 0, static_cast<std::uint32_t>(offset)};
}
sock_filter load_argument(std::size_t index) {
  return load_field(offsetof(seccomp_data, args) + index * sizeof(std::uint64_t));
}
sock_filter skip_unless(long value, std::uint8_t instructions) {
  return {BPF_JMP | BPF_JEQ | BPF_K, 0, instructions, static_cast<std::uint32_t>(value)};
}
sock_filter decide(std::uint32_t action) { return {BPF_RET | BPF_K, 0, 0, action}; }

}  // namespace

int install_filter(const std::vector<long>& native_calls) {
  std::vector<sock_filter> program{load_field(offsetof(seccomp_data, arch)),
                                   {BPF_JMP | BPF_JEQ | BPF_K, 1, 0, AUDIT_ARCH_X86_64},
                                   decide(SECCOMP_RET_USER_NOTIF),
                                   load_field(offsetof(seccomp_data, nr)),
                                   // Our own traps can reset the actions of these two signals.
                                   skip_unless(SYS_rt_sigaction, 5),
                                   load_argument(0),
                                   {BPF_JMP | BPF_JEQ | BPF_K, 1, 0, SIGTRAP},
                                   skip_unless(SIGSEGV, 1),
                                   decide(SECCOMP_RET_TRACE),
                                   decide(SECCOMP_RET_ALLOW)};
  const auto add = [&](const std::vector<long>& calls, std::uint32_t action) {
    for (const long number : calls)
      program.insert(program.end(), {skip_unless(number, 1), decide(action)});
  };
  add({SYS_futex, SYS_epoll_pwait, SYS_nanosleep, SYS_read, SYS_write}, SECCOMP_RET_USER_NOTIF);
  const auto stop_only_with = [&](long number, std::size_t argument, std::uint32_t bit) {
    program.insert(program.end(), {skip_unless(number, 4),
                                   load_argument(argument),
                                   {BPF_JMP | BPF_JSET | BPF_K, 0, 1, bit},
                                   decide(SECCOMP_RET_USER_NOTIF),
                                   decide(SECCOMP_RET_ALLOW)});
  };
  // RandomTraps must see each private map of a file's code.
  program.insert(program.end(), {skip_unless(SYS_mmap, 6),
                                 load_argument(3),
                                 {BPF_JMP | BPF_JSET | BPF_K, 3, 0, MAP_SHARED | MAP_ANONYMOUS},
                                 load_argument(2),
                                 {BPF_JMP | BPF_JSET | BPF_K, 0, 1, PROT_EXEC},
                                 decide(SECCOMP_RET_TRACE),
                                 load_field(offsetof(seccomp_data, nr))});
  // Only these can let a guest write to a file without a call.
  stop_only_with(SYS_mmap, 3, MAP_SHARED);
  stop_only_with(SYS_mprotect, 2, PROT_WRITE);
  program.insert(program.end(),
                 {skip_unless(SYS_sendmsg, 4), load_argument(3), skip_unless(unfiltered_message, 1),
                  decide(SECCOMP_RET_ALLOW), decide(SECCOMP_RET_USER_NOTIF)});
  add({SYS_clone, SYS_fork, SYS_vfork}, SECCOMP_RET_TRACE);
  add({SYS_shmat, SYS_arch_prctl}, SECCOMP_RET_ALLOW);  // The interceptor injects these.
  add(native_calls, SECCOMP_RET_ALLOW);
  program.push_back(decide(SECCOMP_RET_USER_NOTIF));

  const sock_fprog filter{static_cast<unsigned short>(program.size()), program.data()};
  // Without SPEC_ALLOW some kernels flush the branch predictor at each switch.
  const unsigned long flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_SPEC_ALLOW |
                              wait_killable_after_receive;
  if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return -errno;
  const long listener = ::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &filter);
  return listener < 0 ? -errno : static_cast<int>(listener);
}

}  // namespace clew::sim
