#include "harness/sim/intercept/random_traps.h"

#include <sys/ptrace.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstddef>

#include "harness/error.h"
#include "harness/sim/intercept/tracee.h"

namespace clew::sim {
namespace {

// hlt. The bytes that follow it in a patch are no instruction, so patches need no list.
constexpr unsigned char privileged_opcode = 0xf4;
constexpr std::size_t hardware_breakpoints = 4, debug_control = 7;

std::string link_in_proc(Tid thread, const std::string& name) {
  return "/proc/" + std::to_string(thread) + "/" + name;
}

std::string target_of_link(const std::string& link) {
  std::error_code error;
  const std::string target = std::filesystem::read_symlink(link, error);
  return error ? link : target;
}

void set_debug_register(Tid thread, std::size_t number, std::uint64_t value) {
  tracee::request(PTRACE_POKEUSER, thread, offsetof(user, u_debugreg) + number * sizeof value,
                  value);
}

}  // namespace

const RandomSites& RandomTraps::sites_of(const std::string& path) {
  struct stat file {};
  if (::stat(path.c_str(), &file) != 0) untrapped_.insert(target_of_link(path));
  // Without the device, which each container of an image has its own of.
  const auto [it, is_new] =
      files_.try_emplace({static_cast<std::int64_t>(file.st_ino), file.st_size, file.st_ctim.tv_sec,
                          file.st_ctim.tv_nsec});
  if (!is_new || !S_ISREG(file.st_mode)) return it->second;
  try {
    it->second = find_random_sites(ElfImage(path));
  } catch (const UnreadableCode&) { untrapped_.insert(target_of_link(path)); }
  return it->second;
}

void RandomTraps::set_traps(Tid thread, const Mapping& code, const RandomSites& sites,
                            Watched& watched) {
  const auto is_mapped = [&](Address at) { return code.begin <= at && at < code.end; };
  const Address base = code.begin - code.offset;
  for (const std::uint64_t offset : sites.certain)
    if (const Address at = base + offset, shift = 8 * (at % 8); is_mapped(at))
      tracee::patch(thread, at - at % 8, std::uint64_t{privileged_opcode} << shift,
                    0xffULL << shift);
  for (const std::uint64_t offset : sites.possible) {
    if (!is_mapped(base + offset) || std::ranges::count(watched, base + offset) > 0) continue;
    watched.push_back(base + offset);
    if (watched.size() <= hardware_breakpoints && arm(thread, watched)) continue;
    watched.pop_back();
    untrapped_.insert(code.path);
  }
}

// The program's own path may have been deleted.
void RandomTraps::see_program(Tid thread, Watched& watched) {
  const std::string link = link_in_proc(thread, "exe"), program = target_of_link(link);
  for (const Mapping& it : memory_map(thread))
    if (it.is_executable && !it.is_shared && it.path.starts_with('/'))
      set_traps(thread, it, sites_of(it.path == program ? link : it.path), watched);
}

void RandomTraps::see_mmap(Tid thread, const SystemCall& call, Watched& watched) {
  const std::string link =
      link_in_proc(thread, "fd/" + std::to_string(static_cast<int>(call.args[4])));
  const RandomSites& sites = sites_of(link);
  if (sites.certain.empty() && sites.possible.empty()) return;
  tracee::finish_call(thread);
  const Address begin = tracee::registers(thread).rax;
  if (static_cast<long>(begin) < 0) return;
  set_traps(thread,
            {.begin = begin,
             .end = begin + call.args[1],
             .offset = call.args[5],
             .path = target_of_link(link)},
            sites, watched);
}

bool RandomTraps::arm(Tid thread, const Watched& watched) try {
  std::uint64_t enabled = 0;
  for (std::size_t number = 0; number < watched.size(); ++number) {
    set_debug_register(thread, number, watched[number]);
    enabled |= 1ULL << (2 * number);
  }
  set_debug_register(thread, debug_control, enabled);
  return true;
} catch (const EnvironmentError&) { return false; }

bool RandomTraps::emulate(Tid thread, int signal, Rng& rng) {
  constexpr std::uint64_t carry = 1, status_flags = 0x8d5, skips_breakpoint = 0x10000;
  tracee::Registers r = tracee::registers(thread);
  const auto it = RandomInstruction::decode(
      tracee::code_at(thread, r.rip, RandomInstruction::max_size),
      signal == SIGSEGV ? static_cast<char>(privileged_opcode) : RandomInstruction::escape);
  if (!it) return false;
  auto& target = *std::array{&r.rax, &r.rcx, &r.rdx, &r.rbx, &r.rsp, &r.rbp, &r.rsi, &r.rdi,
                             &r.r8,  &r.r9,  &r.r10, &r.r11, &r.r12, &r.r13, &r.r14, &r.r15}
                      .at(it->target);
  target = it->bits == 16 ? target >> 16U << 16U : 0;
  if (!it->is_rdpid) {
    target |= rng.next() >> (64 - it->bits);
    r.eflags = (r.eflags & ~status_flags) | carry;
  }
  r.eflags &= ~skips_breakpoint;
  r.rip += it->size;
  tracee::set_registers(thread, r);
  return true;
}

}  // namespace clew::sim
