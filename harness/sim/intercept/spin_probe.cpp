#include "harness/sim/intercept/spin_probe.h"

#include <sys/ptrace.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <optional>
#include <set>

#include "harness/error.h"
#include "harness/sim/intercept/tracee.h"

namespace clew::sim {
namespace {

constexpr std::size_t longest_cycle = 600;  // Instructions.

using LoopState = std::array<std::uint64_t, 17>;

// Nothing in or before a system call, which must not be stepped over.
std::optional<LoopState> loop_state(Tid thread) {
  constexpr std::uint16_t syscall_instruction = 0x050f;
  const tracee::Registers r = tracee::registers(thread);
  std::uint16_t next = 0;
  if (static_cast<long>(r.orig_rax) >= 0 || !tracee::read(thread, r.rip, &next, sizeof next) ||
      next == syscall_instruction)
    return std::nullopt;
  return LoopState{r.rip, r.rsp, r.rax, r.rbx, r.rcx, r.rdx, r.rsi, r.rdi, r.rbp,
                   r.r8,  r.r9,  r.r10, r.r11, r.r12, r.r13, r.r14, r.r15};
}

std::optional<LoopState> single_step(Tid thread) {
  tracee::request(PTRACE_SINGLESTEP, thread);
  const int status = tracee::await(thread);
  if (!WIFSTOPPED(status)) throw EnvironmentError("a simulated process was killed from outside");
  // A fault is raised again when the thread goes on.
  return status >> 8 == SIGTRAP ? loop_state(thread) : std::nullopt;
}

// Where else a loop may keep its progress.
std::array<char, 1024> vectors_and_stack(Tid thread) {
  std::array<char, 1024> bytes{};
  static_assert(sizeof(user_fpregs_struct) == 512);
  tracee::request(PTRACE_GETFPREGS, thread, 0, bytes.data());
  tracee::read(thread, tracee::registers(thread).rsp - 128, bytes.data() + 512, 512);
  return bytes;
}

}  // namespace

bool park_if_spinning(Tid thread) {
  std::set<LoopState> seen;
  std::optional<LoopState> state = loop_state(thread);
  while (state && seen.size() < longest_cycle && seen.insert(*state).second)
    state = single_step(thread);
  if (!state || !seen.contains(*state)) return false;

  const LoopState first = *state;
  const auto before = vectors_and_stack(thread);
  LoopState least = first;
  const auto go_to = [&](const LoopState& goal) {
    for (std::size_t steps = 0; steps < longest_cycle && (state = single_step(thread)); ++steps) {
      if (*state == goal) return true;
      least = std::min(least, *state);
    }
    return false;
  };
  return go_to(first) && vectors_and_stack(thread) == before && go_to(LoopState(least));
}

}  // namespace clew::sim
