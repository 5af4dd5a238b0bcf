#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "harness/sim/code/elf_image.h"

namespace clew::sim {

// rdrand, rdseed, or rdpid, which shares their opcode and returns the number of the processor.
struct RandomInstruction {
  static constexpr char escape = '\x0f';  // The first byte of the opcode.
  static constexpr std::size_t opcode_size = 3, max_size = 5;

  std::size_t size = 0;
  unsigned target = 0, bits = 0;  // The number of its register, and the width.
  bool is_rdpid = false;

  // Nothing if `code` begins with another instruction. A patch replaces the `first_byte`.
  static std::optional<RandomInstruction> decode(std::string_view code, char first_byte = escape);
};

// Where a file has such instructions, as offsets in it.
struct RandomSites {
  std::vector<std::uint64_t> certain{};   // The opcodes of those that a function's code leads to.
  std::vector<std::uint64_t> possible{};  // The starts of those that may also be read as data.
};

RandomSites find_random_sites(const ElfImage& image);  // Throws UnreadableCode.

}  // namespace clew::sim
