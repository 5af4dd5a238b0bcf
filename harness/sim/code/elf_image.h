#pragma once

#include <gelf.h>

#include <cstring>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "harness/node/descriptors.h"

namespace clew::sim {

// Why the code of a program cannot be known, as a predicate: "has no debug information".
struct UnreadableCode : std::runtime_error {
  using std::runtime_error::runtime_error;
};

[[noreturn]] inline void throw_damaged(const std::string& what) {
  throw UnreadableCode("is damaged (" + what + "); build or copy it again");
}

inline std::string_view bytes_from(std::string_view bytes, std::uint64_t at,
                                   std::uint64_t least = 0) {
  if (at > bytes.size() || bytes.size() - at < least) throw_damaged("a table points past its end");
  return bytes.substr(at);
}

template <class T>
T number_at(std::string_view bytes, std::uint64_t at) {
  T number{};
  std::memcpy(&number, bytes_from(bytes, at, sizeof number).data(), sizeof number);
  return number;
}

// A program or a shared library. Addresses are the linker's. Throws UnreadableCode.
class ElfImage {
 public:
  struct Section {
    std::uint64_t address = 0;
    std::string_view bytes{};
  };

  explicit ElfImage(const std::string& path);

  Elf* handle() const { return elf_.get(); }
  // Where instructions can be: its executable sections, or without any its executable segments.
  std::vector<Section> executable_parts() const;
  Section section(std::string_view name) const;      // Empty if there is none.
  std::string relocated(const Section& data) const;  // With its pointers filled in.
  std::string_view at(
      std::uint64_t address) const;  // To the end of its segment; empty if it has none.
  std::optional<std::uint64_t> offset_of_code(std::uint64_t address) const;  // In the file.

 private:
  const GElf_Phdr* segment_of(std::uint64_t address) const;

  Fd file_;
  std::unique_ptr<Elf, int (*)(Elf*)> elf_{nullptr, elf_end};
  std::string_view bytes_{};
  std::vector<GElf_Phdr> segments_{};
};

}  // namespace clew::sim
