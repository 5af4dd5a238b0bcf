#include "harness/sim/intercept/tracee.h"

#include <fcntl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <sstream>

#include "harness/error.h"
#include "harness/sim/intercept/memory_map.h"

namespace clew::sim::tracee {

void request(int what, Tid thread, std::uintptr_t address, std::uintptr_t data) {
  if (::syscall(SYS_ptrace, what, thread, address, data) != 0)
    throw EnvironmentError(errno_text("ptrace(" + std::to_string(what) + ")", errno));
}

int await(Tid thread) {
  int status = 0;
  while (::waitpid(thread, &status, __WALL) < 0)
    if (errno != EINTR) throw EnvironmentError(errno_text("waitpid()", errno));
  return status;
}

void finish_call(Tid thread) {
  do request(PTRACE_SYSCALL, thread);
  while (await(thread) >> 8 != syscall_stop);
}

Registers registers(Tid thread) {
  Registers registers{};
  request(PTRACE_GETREGS, thread, 0, &registers);
  return registers;
}

void set_registers(Tid thread, const Registers& registers) {
  request(PTRACE_SETREGS, thread, 0, &registers);
}

iovec range(Address address, std::size_t size) {
  return {reinterpret_cast<void*>(address), size};  // NOLINT(performance-no-int-to-ptr)
}

bool read(Tid thread, Address from, void* to, std::size_t size) {
  const iovec ours{to, size}, theirs = range(from, size);
  return ::process_vm_readv(thread, &ours, 1, &theirs, 1, 0) == static_cast<ssize_t>(size);
}

bool write(Tid thread, Address to, const void* from, std::size_t size) {
  const iovec ours{const_cast<void*>(from), size}, theirs = range(to, size);
  return ::process_vm_writev(thread, &ours, 1, &theirs, 1, 0) == static_cast<ssize_t>(size);
}

std::string code_at(Tid thread, Address from, std::size_t size) {
  std::string code(size, '\0');
  while (!code.empty() && !read(thread, from, code.data(), code.size())) code.pop_back();
  return code;
}

std::uint64_t patch(Tid thread, Address at, std::uint64_t word, std::uint64_t mask) {
  std::uint64_t old = 0;
  request(PTRACE_PEEKTEXT, thread, at, &old);
  request(PTRACE_POKETEXT, thread, at, (old & ~mask) | (word & mask));
  return old;
}

long inject(Tid thread, long number, std::initializer_list<std::uint64_t> args) {
  constexpr std::uint64_t syscall_and_int3 = 0xcc050f, three_bytes = 0xffffff;
  const Registers before = registers(thread);
  Registers during = before;
  during.rax = static_cast<std::uint64_t>(number);
  during.orig_rax = ~0ULL;
  const std::array places{&during.rdi, &during.rsi, &during.rdx, &during.r10};
  for (std::size_t i = 0; i < args.size(); ++i) *places.at(i) = args.begin()[i];
  const std::uint64_t code = patch(thread, before.rip, syscall_and_int3, three_bytes);
  set_registers(thread, during);
  sigset_t mask{}, all_but_trap{};  // A signal that is pending stays so.
  sigfillset(&all_but_trap);
  sigdelset(&all_but_trap, SIGTRAP);
  request(PTRACE_GETSIGMASK, thread, sizeof(std::uint64_t), &mask);
  request(PTRACE_SETSIGMASK, thread, sizeof(std::uint64_t), &all_but_trap);
  for (int status = 0; status >> 8 != SIGTRAP;) {
    request(PTRACE_CONT, thread);
    status = await(thread);
    if (!WIFSTOPPED(status)) throw EnvironmentError("a simulated process was killed from outside");
  }
  const auto result = static_cast<long>(registers(thread).rax);
  request(PTRACE_SETSIGMASK, thread, sizeof(std::uint64_t), &mask);
  patch(thread, before.rip, code);
  set_registers(thread, before);
  return result;
}

std::string proc_file(Tid thread, const char* name) {
  const std::string id = std::to_string(thread);
  const Fd file(::open(("/proc/" + id + "/task/" + id + "/" + name).c_str(), O_RDONLY | O_CLOEXEC));
  std::string text;
  std::array<char, 8192> piece;
  for (ssize_t got = 0; file && (got = ::read(file.get(), piece.data(), piece.size())) != 0;) {
    if (got < 0 && errno != EINTR) break;
    if (got > 0) text.append(piece.data(), static_cast<std::size_t>(got));
  }
  return text;
}

char state(Tid thread) {
  const std::string stat = proc_file(thread, "stat");
  const std::size_t name_end = stat.rfind(')');
  return name_end == std::string::npos ? 'X' : stat.at(name_end + 2);
}

SignalSets signals(Tid thread) {
  const std::string status = proc_file(thread, "status");
  const auto field = [&](const char* name) {
    const std::size_t at = status.find(name);
    if (at == std::string::npos) throw EnvironmentError("a simulated thread has vanished");
    return std::uint64_t{std::strtoull(status.c_str() + at + std::strlen(name), nullptr, 16)};
  };
  return {.pending = field("\nSigPnd:") | field("\nShdPnd:"),
          .blocked = field("\nSigBlk:"),
          .ignored = field("\nSigIgn:"),
          .caught = field("\nSigCgt:")};
}

std::string describe_address(Tid thread, Address address) {
  std::ostringstream text;
  if (const auto mapping = mapping_at(thread, address); mapping && !mapping->path.empty()) {
    text << mapping->path << '+';
    address += mapping->offset - mapping->begin;
  }
  text << "0x" << std::hex << address;
  return text.str();
}

}  // namespace clew::sim::tracee
