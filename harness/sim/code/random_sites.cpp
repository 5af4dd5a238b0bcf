#include "harness/sim/code/random_sites.h"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>

#include "harness/sim/code/disassembler.h"
#include "harness/sim/code/function_ranges.h"

namespace clew::sim {
namespace {

using InstructionEnds = std::map<std::uint64_t, std::uint64_t>;  // By their starts.
using CodeAddresses = std::set<std::uint64_t>;

bool falls_through(const cs_insn& it) {
  return std::ranges::none_of(
      std::initializer_list<unsigned>{X86_INS_JMP, X86_INS_LJMP, X86_INS_RET, X86_INS_RETF,
                                      X86_INS_RETFQ, X86_INS_UD2, X86_INS_HLT, X86_INS_INT3},
      [&](unsigned id) { return it.id == id; });
}

// The address that a rip-relative or absolute operand names; 0 if there is none.
std::uint64_t address_in(const cs_insn& it) {
  const std::string_view text = it.op_str;
  const std::uint64_t next = it.address + it.size;
  const auto number = [&](std::size_t at) { return std::strtoull(it.op_str + at, nullptr, 0); };
  if (text.find("[rip]") != text.npos) return next;
  if (const std::size_t at = text.find("[rip "); at != text.npos)
    return text[at + 5] == '+' ? next + number(at + 7) : next - number(at + 7);
  const std::size_t at = text.find("0x");
  return at == text.npos ? 0 : number(at);
}

// Follows the control flow from the function's entry, and stops at each address in `data`. Adds the
// addresses that its instructions take: a table may follow a call that never returns.
InstructionEnds follow_code(const ElfImage& image, FunctionRange function, CodeAddresses& data) {
  InstructionEnds reached;
  cs_insn it{};
  for (std::vector<std::uint64_t> open{function.begin}; !open.empty();) {
    const std::uint64_t at = open.back();
    open.pop_back();
    if (!function.has(at) || reached.contains(at) || data.contains(at) ||
        !disassemble(image.at(at), at, it))
      continue;
    reached[at] = at + it.size;
    const bool is_call = it.id == X86_INS_CALL;
    const bool is_branch = (is_call || it.mnemonic[0] == 'j') && it.op_str[0] == '0';
    const std::uint64_t target = address_in(it);
    const bool is_inside = function.has(target) && target != function.begin;
    if (is_inside && is_branch) open.push_back(target);
    if (is_inside && !is_branch) data.insert(target);
    // A call within a function is a way to get the address of the data behind it.
    if (falls_through(it) && !(is_call && is_inside)) open.push_back(at + it.size);
  }
  return reached;
}

InstructionEnds certain_code(const ElfImage& image, FunctionRange function) {
  CodeAddresses data;
  InstructionEnds reached = follow_code(image, function, data);
  if (data.empty()) return reached;
  return follow_code(image, function, data);
}

bool starts_instruction_of(const ElfImage& image, std::uint64_t start, std::uint64_t opcode) {
  const auto it = RandomInstruction::decode(image.at(start));
  return it && start + it->size == opcode + RandomInstruction::opcode_size;
}

// Where an instruction with this opcode may start. Decoding from any byte soon falls in step with
// the real instructions, so nowhere if each attempt finds the opcode inside an operand.
CodeAddresses possible_starts(const ElfImage& image, std::uint64_t lowest, std::uint64_t opcode) {
  constexpr std::uint64_t lead = 96, attempts = 15;
  CodeAddresses starts;
  bool is_operand = true;
  cs_insn it{};
  for (std::uint64_t attempt = 0; attempt < attempts; ++attempt) {
    std::uint64_t at = opcode - std::min(lead + attempt, opcode - lowest);
    while (at <= opcode && !starts_instruction_of(image, at, opcode))
      at += disassemble(image.at(at), at, it) ? it.size : 1U;
    if (at <= opcode) starts.insert(at);
    is_operand = is_operand && at >= opcode + RandomInstruction::opcode_size;
  }
  if (starts.empty() && !is_operand)
    for (std::uint64_t at = opcode; starts_instruction_of(image, at, opcode); --at)
      starts.insert(at);
  return starts;
}

// The FIPS modules of BoringSSL and its forks hash their own code, and abort if it has changed.
bool hashes_own_code(const ElfImage& image) {
  std::vector<ElfImage::Section> parts =
      image.executable_parts();  // A static one has its texts there.
  parts.push_back(image.section(".rodata"));
  return std::ranges::any_of(parts, [](const auto& it) {
    return it.bytes.find("FIPS integrity test") != std::string_view::npos;
  });
}

class RandomSiteFinder {
 public:
  explicit RandomSiteFinder(const ElfImage& image) : image_(image) {}

  RandomSites find() && {
    for (const auto& [address, bytes] : image_.executable_parts())
      for (std::size_t at = 0; (at = bytes.find('\xc7', at + 1)) != bytes.npos;)
        if (bytes[at - 1] == RandomInstruction::escape &&
            RandomInstruction::decode(bytes.substr(at - 1)))
          classify(address, address + at - 1);
    return std::move(sites_);
  }

 private:
  void classify(std::uint64_t lowest, std::uint64_t opcode) {
    const std::optional<std::uint64_t> start = certain_instruction_over(opcode);
    if (!start) {
      for (const std::uint64_t it : possible_starts(image_, lowest, opcode))
        add(sites_.possible, it);
    } else if (starts_instruction_of(image_, *start, opcode)) {
      if (!is_hashed_) is_hashed_ = hashes_own_code(image_);
      add(*is_hashed_ ? sites_.possible : sites_.certain, *is_hashed_ ? *start : opcode);
    }
  }

  std::optional<std::uint64_t> certain_instruction_over(std::uint64_t address) {
    if (!function_.has(address)) {
      if (!functions_) functions_ = function_ranges(image_);
      const auto found = std::ranges::find_if(
          *functions_, [&](const FunctionRange& it) { return it.has(address); });
      if (found == functions_->end()) return std::nullopt;
      function_ = *found;
      code_ = certain_code(image_, function_);
    }
    auto it = code_.upper_bound(address);
    if (it == code_.begin() || (--it)->second <= address) return std::nullopt;
    return it->first;
  }

  void add(std::vector<std::uint64_t>& list, std::uint64_t address) const {
    if (const auto offset = image_.offset_of_code(address)) list.push_back(*offset);
  }

  const ElfImage& image_;
  std::optional<std::vector<FunctionRange>> functions_{};  // Most files never need them.
  std::optional<bool> is_hashed_{};
  FunctionRange function_{};  // The last one that was disassembled, into code_.
  InstructionEnds code_{};
  RandomSites sites_{};
};

}  // namespace

std::optional<RandomInstruction> RandomInstruction::decode(std::string_view code, char first_byte) {
  constexpr unsigned rex_mask = 0xf0, rex_prefix = 0x40, rex_wide = 8, rex_high = 1;
  constexpr unsigned first_rdrand = 0xf0, first_rdseed = 0xf8;
  const auto byte = [&](std::size_t at) -> unsigned {
    return at < code.size() ? static_cast<unsigned char>(code[at]) : 0U;
  };
  const bool is_short = code.starts_with('\x66'), is_rdpid = code.starts_with('\xf3');
  std::size_t at = is_short || is_rdpid ? 1 : 0;
  const unsigned rex = (byte(at) & rex_mask) == rex_prefix ? byte(at++) : 0;
  const unsigned operand = byte(at + 2);
  if (operand < (is_rdpid ? first_rdseed : first_rdrand) || code[at] != first_byte ||
      code[at + 1] != '\xc7')
    return std::nullopt;
  return RandomInstruction{.size = at + opcode_size,
                           .target = operand % 8 + 8 * (rex & rex_high),
                           .bits = (rex & rex_wide) != 0 ? 64U
                                   : is_short            ? 16U
                                                         : 32U,
                           .is_rdpid = is_rdpid};
}

RandomSites find_random_sites(const ElfImage& image) { return RandomSiteFinder(image).find(); }

}  // namespace clew::sim
