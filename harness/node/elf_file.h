#pragma once

#include <elf.h>

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "harness/util/fd.h"

namespace clew {

// The initialized, writable data of a 64-bit little-endian executable. Throws EnvironmentError.
class ElfFile {
 public:
  struct Object {
    std::uint64_t address = 0, size = 0;
  };

  explicit ElfFile(const std::filesystem::path& path);

  std::uint64_t entry() const { return header_.e_entry; }
  bool is_stripped() const { return symbols_.empty(); }
  // Whose symbol is `name`, or ends in "/`name`".
  std::vector<Object> objects_named(const std::string& name) const;
  std::vector<Object> words_equal_to(std::int64_t value) const;

 private:
  template <class T>
  std::vector<T> read(std::uint64_t offset, std::uint64_t bytes) const;

  Fd file_;
  std::uint64_t size_;
  Elf64_Ehdr header_{};
  std::vector<Elf64_Shdr> sections_{};
  std::vector<Elf64_Sym> symbols_{};
  std::vector<char> names_{};
};

}  // namespace clew
