#include "harness/sim/intercept/shortcuts.h"

#include <algorithm>
#include <cstring>
#include <new>
#include <string_view>

#include "harness/sim/intercept/memory_map.h"
#include "harness/sim/intercept/tracee.h"

// Each trampoline ends here, with the address of its syscall instruction in rcx. That instruction
// destroys rcx and r11, so they are free. The stack is not.
asm(R"(
.pushsection .rodata
.intel_syntax noprefix
clew_shortcut_begin:
.Lshortcut:
  lea r11, [rip + .Lshortcut + 4096]   # The IdleFiles.
  cmp rax, 202                         # futex
  je 5f
  cmp rax, 24                          # sched_yield
  je 6f
  cmp dword ptr [r11], 0
  jle 4f
  test rax, rax                        # read
  jz 2f
  cmp rax, 232                         # epoll_wait
  je 1f
  cmp rax, 281                         # epoll_pwait, without a signal mask
  jne 4f
  test r8, r8
  jnz 4f
1:cmp edi, [r11 + 4]
  jne 4f
  test r10d, r10d                      # The timeout.
  jnz 4f
  test edi, edi
  js 4f
  test edx, edx
  jle 4f
  xor eax, eax
  jmp 3f
2:cmp edi, [r11 + 8]
  jne 4f
  test edi, edi
  js 4f
  test rdx, rdx
  jz 4f
  mov rax, -11                         # EAGAIN
3:dec dword ptr [r11]
  add rcx, 2
4:jmp rcx
5:add r11, 16                          # The FutexWaiters.
  cmp esi, 129                         # FUTEX_WAKE_PRIVATE
  jne 4b
  cmp dword ptr [r11], 0
  jle 4b
  test dil, 3
  jnz 4b
  mov eax, edi
  shr eax, 2
  and eax, 1023
  cmp word ptr [r11 + 4 + rax * 2], 0
  mov eax, 202
  jne 4b
  xor eax, eax
  jmp 3b
6:add r11, 12                          # IdleFiles::yields
  cmp dword ptr [r11], 0
  jle 4b
  xor eax, eax
  jmp 3b
clew_shortcut_end:
.att_syntax
.popsection
)");

extern "C" const char clew_shortcut_begin[], clew_shortcut_end[];

namespace clew::sim {
namespace {

constexpr std::size_t jump_size = 5, syscall_size = 2, waiters_offset = 16;
static_assert(sizeof(IdleFiles) <= waiters_offset &&
              waiters_offset + sizeof(FutexWaiters) <= SharedCode::page_size);

template <class Number>
std::string little_endian(Number number) {
  return {reinterpret_cast<const char*>(&number), sizeof number};
}

std::optional<std::string> jump_between(Address from, Address to) {
  const auto distance = static_cast<std::int64_t>(to - (from + jump_size));
  if (!std::in_range<std::int32_t>(distance)) return std::nullopt;
  return '\xe9' + little_endian(static_cast<std::int32_t>(distance));
}

// The end of `code`, if that is known to be whole instructions that can move and make room for a
// jump. Otherwise empty.
std::string movable_end(std::string_view code, long number) {
  constexpr std::string_view of_go = "\x48\x89\xce\x48\x89\xdf";  // mov rsi, rcx; mov rdi, rbx
  if (code.ends_with(of_go)) return std::string(of_go);
  const std::string load = '\xb8' + little_endian(static_cast<std::int32_t>(number));  // mov eax, N
  const bool may_have_prefix = (code[code.size() - load.size() - 1] & 0xf0) == 0x40;
  return code.ends_with(load) && !may_have_prefix ? load : "";
}

}  // namespace

Shortcuts::Shortcuts()
    : idle_(new (memory_.data()) IdleFiles),
      waiters_(new (memory_.data() + waiters_offset) FutexWaiters),
      code_size_(static_cast<std::size_t>(clew_shortcut_end - clew_shortcut_begin)) {
  std::copy(clew_shortcut_begin, clew_shortcut_end, memory_.code());
}

Shortcuts::Patches Shortcuts::install(Tid thread, const std::vector<Address>& neighbours) const {
  Patches patches;
  for (const Address neighbour : neighbours)
    if (const auto page = memory_.attach_near(thread, neighbour)) patches.pages.push_back(*page);
  return patches;
}

void Shortcuts::add(Patches& patches, Tid thread, long number, Address returns_to) {
  patches.tried.insert(returns_to);
  const Address call = returns_to - syscall_size;
  // Such as the clock page, which other guests have at other addresses.
  if (const auto code = mapping_at(thread, call); !code || code->is_shared) return;
  std::string before(8, '\0');
  if (!tracee::read(thread, call - before.size(), before.data(), before.size())) return;
  const std::string displaced = movable_end(before, number);
  const Address from = call - displaced.size();
  const auto offset = displaced.empty() ? std::nullopt : trampoline_for(call, displaced);
  if (!offset) return;
  for (const Address page : patches.pages)
    if (const auto jump = jump_between(from, page + *offset)) {
      std::uint64_t word = 0;
      jump->copy(reinterpret_cast<char*>(&word), jump_size);
      tracee::patch(thread, from, word, (1ULL << 8 * jump_size) - 1);
      return;
    }
}

std::optional<std::size_t> Shortcuts::trampoline_for(Address call, const std::string& displaced) {
  if (const auto known = trampolines_.find({call, displaced}); known != trampolines_.end())
    return known->second;
  std::string code = displaced + "\x48\xb9" + little_endian(call);  // mov rcx, call
  code += jump_between(code_size_ + code.size(), 0).value();
  if (code_size_ + code.size() > SharedCode::page_size) return std::nullopt;
  std::ranges::copy(code, memory_.code() + code_size_);
  return trampolines_[{call, displaced}] = std::exchange(code_size_, code_size_ + code.size());
}

}  // namespace clew::sim
