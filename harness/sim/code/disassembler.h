#pragma once

#include <capstone/capstone.h>

#include <cstdint>
#include <string_view>

#include "harness/error.h"

namespace clew::sim {

// Decodes the first x86-64 instruction of `code`, which is at `address`. False if there is none.
inline bool disassemble(std::string_view code, std::uint64_t address, cs_insn& instruction) {
  static const csh handle = [] {
    csh opened = 0;
    if (cs_open(CS_ARCH_X86, CS_MODE_64, &opened) != CS_ERR_OK)
      throw EnvironmentError("this Capstone cannot read x86-64");
    return opened;
  }();
  const auto* bytes = reinterpret_cast<const std::uint8_t*>(code.data());
  std::size_t size = code.size();
  return size > 0 && cs_disasm_iter(handle, &bytes, &size, &address, &instruction);
}

}  // namespace clew::sim
