#pragma once

#include <sys/user.h>

#include <cstdint>
#include <initializer_list>
#include <string>

#include "harness/sim/intercept/interceptor.h"

// ptrace and /proc for one guest thread. Failures are EnvironmentErrors.
namespace clew::sim::tracee {

using Registers = user_regs_struct;

inline constexpr int syscall_stop = SIGTRAP | 0x80;

void request(int what, Tid thread, std::uintptr_t address = 0, std::uintptr_t data = 0);
template <class T>
void request(int what, Tid thread, std::uintptr_t address, T* data) {
  request(what, thread, address, reinterpret_cast<std::uintptr_t>(data));
}

int await(Tid thread);         // Its next status, as from waitpid().
void finish_call(Tid thread);  // Lets the real kernel complete its call, and holds it again.
Registers registers(Tid thread);
void set_registers(Tid thread, const Registers& registers);

iovec range(Address address, std::size_t size);
bool read(Tid thread, Address from, void* to, std::size_t size);
bool write(Tid thread, Address to, const void* from, std::size_t size);
std::string code_at(Tid thread, Address from, std::size_t size);  // Less at the end of a mapping.
// Also into read-only memory. Returns the word that was there.
std::uint64_t patch(Tid thread, Address at, std::uint64_t word, std::uint64_t mask = ~0ULL);

// Makes a stopped thread perform a call that the filter lets pass. It is unchanged afterwards.
long inject(Tid thread, long number, std::initializer_list<std::uint64_t> args);

std::string proc_file(Tid thread, const char* name);  // Empty if there is none.
char state(Tid thread);                               // 'R', 'S', 'D', 't', 'Z'; 'X' if it is gone.
SignalSets signals(Tid thread);
std::string describe_address(Tid thread, Address address);  // "/usr/bin/server+0x1f20"

}  // namespace clew::sim::tracee
