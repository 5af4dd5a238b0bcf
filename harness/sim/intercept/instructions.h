#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "harness/rng.h"
#include "harness/sim/intercept/interceptor.h"

namespace clew::sim {

// If this variable is set, cpuid is not trapped, as on a processor that cannot do so.
inline constexpr const char* native_cpuid_variable = "CLEW_SIM_NATIVE_CPUID";

// The argument of rt_sigaction.
using SignalAction = std::array<std::uint64_t, 4>;

// Emulates the instructions whose results differ between runs. The processor raises SIGSEGV for
// them: always for rdtsc, for cpuid if it can, and for an rdrand that RandomTraps has patched.
class TrappedInstructions {
 public:
  static bool can_trap_cpuid();
  static void trap_cpuid(Tid thread);  // After each exec.
  // A switch between threads that differ in this writes a processor register, which in a virtual
  // machine costs as much as the rest of the switch. So the supervisor and its forks trap it too.
  static void trap_own_cpuid();

  // For a thread that is about to get a SIGSEGV. False if the signal is a real one.
  // `handler`: the one that its process has installed.
  bool emulate(Tid thread, GuestClock& clock, Rng& rng, const std::optional<SignalAction>& handler);

 private:
  using Leaf = std::array<unsigned, 4>;  // eax, ebx, ecx, edx

  const Leaf& cpuid(unsigned leaf, unsigned subleaf);

  std::map<std::pair<unsigned, unsigned>, Leaf> leaves_{};
};

}  // namespace clew::sim
