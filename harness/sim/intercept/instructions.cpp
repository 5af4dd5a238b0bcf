#include "harness/sim/intercept/instructions.h"

#include <asm/prctl.h>
#include <cpuid.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>

#include <cstdlib>
#include <string_view>

#include "harness/sim/intercept/random_traps.h"
#include "harness/sim/intercept/tracee.h"

namespace clew::sim {
namespace {

constexpr std::int64_t rdtsc_nanoseconds = 20;
constexpr std::uint64_t segv_bit = 1ULL << (SIGSEGV - 1);

// A fault while SIGSEGV is blocked makes the kernel unblock it and drop its handler.
void restore_handler(Tid thread, const SignalAction& handler) {
  const SignalSets sets = tracee::signals(thread);
  if ((sets.caught & segv_bit) != 0) return;
  constexpr Address below_red_zone = 512;
  const Address scratch = tracee::registers(thread).rsp - below_red_zone;
  tracee::write(thread, scratch, &handler, sizeof handler);
  tracee::inject(thread, SYS_rt_sigaction, {SIGSEGV, scratch, 0, sizeof(std::uint64_t)});
  const std::uint64_t blocked = sets.blocked | segv_bit;
  tracee::request(PTRACE_SETSIGMASK, thread, sizeof blocked, &blocked);
}

bool allow_own_cpuid(bool allowed) {
  static const bool is_off = std::getenv(native_cpuid_variable) != nullptr;
  return !is_off && ::syscall(SYS_arch_prctl, ARCH_SET_CPUID, allowed ? 1 : 0) == 0;
}

}  // namespace

bool TrappedInstructions::can_trap_cpuid() {
  static const bool can = allow_own_cpuid(true);
  return can;
}

void TrappedInstructions::trap_own_cpuid() {
  // If a library asks the processor after all, its instruction runs again. A real fault recurs.
  struct sigaction action {};
  action.sa_handler = [](int) { allow_own_cpuid(true); };
  action.sa_flags = static_cast<int>(SA_RESETHAND);
  if (can_trap_cpuid() && allow_own_cpuid(false)) ::sigaction(SIGSEGV, &action, nullptr);
}

void TrappedInstructions::trap_cpuid(Tid thread) {
  if (can_trap_cpuid()) tracee::inject(thread, SYS_arch_prctl, {ARCH_SET_CPUID, 0});
}

bool TrappedInstructions::emulate(Tid thread, GuestClock& clock, Rng& rng,
                                  const std::optional<SignalAction>& handler) {
  using namespace std::string_view_literals;
  tracee::Registers registers = tracee::registers(thread);
  std::array<char, 3> bytes{};
  if (!tracee::read(thread, registers.rip, bytes.data(), bytes.size())) return false;
  const std::string_view code(bytes.data(), bytes.size());
  if (const bool is_rdtscp = code == "\x0f\x01\xf9"sv; is_rdtscp || code.starts_with("\x0f\x31")) {
    const auto ticks = static_cast<std::uint64_t>(clock.now += rdtsc_nanoseconds);
    registers.rax = ticks & 0xffff'ffffU;
    registers.rdx = ticks >> 32U;
    if (is_rdtscp) registers.rcx = 0;
    registers.rip += is_rdtscp ? 3 : 2;
  } else if (code.starts_with("\x0f\xa2")) {
    const Leaf& leaf =
        cpuid(static_cast<unsigned>(registers.rax), static_cast<unsigned>(registers.rcx));
    std::tie(registers.rax, registers.rbx, registers.rcx, registers.rdx) = std::tuple_cat(leaf);
    registers.rip += 2;
  } else if (RandomTraps::emulate(thread, SIGSEGV, rng)) {
    registers = tracee::registers(thread);
  } else {
    return false;
  }
  tracee::set_registers(thread, registers);
  if (handler) restore_handler(thread, *handler);
  return true;
}

const TrappedInstructions::Leaf& TrappedInstructions::cpuid(unsigned leaf, unsigned subleaf) {
  const auto [it, is_new] = leaves_.try_emplace({leaf, subleaf});
  if (!is_new) return it->second;
  auto& [eax, ebx, ecx, edx] = it->second;
  allow_own_cpuid(true);
  __cpuid_count(leaf, subleaf, eax, ebx, ecx, edx);
  trap_own_cpuid();
  constexpr unsigned apic_id = 0xff00'0000, topology = 0xb, extended_topology = 0x1f,
                     amd_topology = 0x8000'001e;
  if (leaf == 1) {
    ebx &= ~apic_id;
    ecx &= ~unsigned{bit_RDRND};
  } else if (leaf == 7 && subleaf == 0) {  // Transactions abort at random.
    ebx &= ~unsigned{bit_RDSEED | bit_RTM | bit_HLE};
    ecx &= ~unsigned{bit_RDPID | bit_WAITPKG};
  } else if (leaf == topology || leaf == extended_topology) {
    edx = 0;
  } else if (leaf == amd_topology) {
    eax = ebx = ecx = 0;
  }
  return it->second;
}

}  // namespace clew::sim
