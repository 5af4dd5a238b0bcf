#include "harness/sim/code/go_sites.h"

#include <algorithm>
#include <cstdlib>

#include "harness/sim/code/disassembler.h"

namespace clew::sim {
namespace {

struct Sides {
  bool before = false, after = false;
};

bool ends_with_any(std::string_view name, std::initializer_list<std::string_view> endings) {
  return std::ranges::any_of(endings, [&](std::string_view it) { return name.ends_with(it); });
}

Sides sides_of_call(std::string_view callee) {
  if (callee.starts_with("runtime.")) {
    const bool sends =
        ends_with_any(callee, {".chansend1", ".selectnbsend", ".selectgo", ".closechan"});
    return {sends, sends || ends_with_any(callee, {".newproc", ".chanrecv1", ".chanrecv2"})};
  }
  if (!callee.starts_with("sync.") && !callee.starts_with("sync/atomic.") &&
      !callee.starts_with("internal/sync."))
    return {};
  const bool writes =
      ends_with_any(callee, {"Store", "Swap", "Delete", "StorePointer", "SwapPointer"});
  return {writes || callee.ends_with("Lock"),
          writes || ends_with_any(callee, {"Unlock", ".Broadcast", ".Signal", ".Done", ".Add"})};
}

// Most locks are inlined. After a compare-and-swap the lock is held, and nobody can get in.
Sides sides_of_instruction(std::string_view mnemonic, std::string_view operands) {
  const bool is_atomic =
      mnemonic.starts_with("lock") || (mnemonic == "xchg" && operands.find('[') != operands.npos);
  return {is_atomic, is_atomic && !mnemonic.ends_with("cmpxchg")};
}

}  // namespace

std::optional<std::vector<SyncSite>> sync_sites(const ElfImage& image, const GoTable& table,
                                                const GoTable::Function& function) {
  const std::string_view bytes = image.at(function.begin).substr(0, function.end - function.begin);
  std::vector<SyncSite> sites;
  cs_insn it{};
  for (std::uint64_t next = function.begin;
       disassemble(bytes.substr(next - function.begin), next, it);) {
    next += it.size;
    const std::string_view callee =
        it.id == X86_INS_CALL ? table.name_at(std::strtoull(it.op_str, nullptr, 0)) : "";
    // The runtime does not check for these before it lets a debugger make a call.
    if (ends_with_any(callee, {"procPin", "procUnpin", ".entersyscall", ".exitsyscall"}))
      return std::nullopt;
    const Sides sides =
        callee.empty() ? sides_of_instruction(it.mnemonic, it.op_str) : sides_of_call(callee);
    if (sides.before) sites.push_back({it.address, it.address});
    if (sides.after && next < function.begin + bytes.size()) sites.push_back({next, it.address});
  }
  return sites;
}

}  // namespace clew::sim
