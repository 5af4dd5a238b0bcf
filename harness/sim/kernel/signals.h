#pragma once

#include <optional>

#include "harness/sim/kernel/process.h"

// The simulator chooses the thread that gets a signal, and ends its wait. The real kernel then runs
// the handler. Stops and continuations are emulated whole.
namespace clew::sim {

constexpr std::uint64_t signal_bit(int signal) { return 1ULL << (signal - 1); }

siginfo_t signal_from(const Process& sender, int signal, int code = SI_USER);

void signal_process(Kernel& kernel, Process& process, const siginfo_t& signal);
void signal_thread(Kernel& kernel, Thread& thread, const siginfo_t& signal);

SignalSets pending_signals(Kernel& kernel, Thread& thread);  // All empty if none can be pending.
// `mask`: in place of the thread's own.
bool has_signal_to_handle(Kernel& kernel, Thread& thread, std::optional<std::uint64_t> mask = {});
bool ignores_children(Kernel& kernel, const Process& process);

}  // namespace clew::sim
