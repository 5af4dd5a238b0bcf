#include "harness/node/elf_file.h"

#include <cstring>

#include "harness/node/descriptors.h"

namespace clew {
namespace {

constexpr const char* not_elf = "the program is not a 64-bit ELF executable";

bool holds_variables(const Elf64_Shdr& section) {
  return section.sh_type == SHT_PROGBITS && section.sh_flags == (SHF_WRITE | SHF_ALLOC);
}

}  // namespace

template <class T>
std::vector<T> ElfFile::read(std::uint64_t offset, std::uint64_t bytes) const {
  if (offset > size_ || bytes > size_ - offset) throw EnvironmentError(not_elf);
  std::vector<T> items(bytes / sizeof(T));
  const std::size_t wanted = items.size() * sizeof(T);
  if (::pread(file_.get(), items.data(), wanted, static_cast<off_t>(offset)) !=
      static_cast<ssize_t>(wanted))
    throw EnvironmentError("the program cannot be read");
  return items;
}

ElfFile::ElfFile(const std::filesystem::path& path)
    : file_(open_or_throw(path, O_RDONLY)),
      size_(static_cast<std::uint64_t>(::lseek(file_.get(), 0, SEEK_END))),
      header_(read<Elf64_Ehdr>(0, sizeof(Elf64_Ehdr)).front()) {
  if (std::memcmp(header_.e_ident, ELFMAG, SELFMAG) != 0 ||
      header_.e_ident[EI_CLASS] != ELFCLASS64 || header_.e_ident[EI_DATA] != ELFDATA2LSB)
    throw EnvironmentError(not_elf);
  sections_ = read<Elf64_Shdr>(header_.e_shoff, header_.e_shnum * sizeof(Elf64_Shdr));
  for (const Elf64_Shdr& table : sections_) {
    if (table.sh_type != SHT_SYMTAB || table.sh_link >= sections_.size()) continue;
    symbols_ = read<Elf64_Sym>(table.sh_offset, table.sh_size);
    names_ = read<char>(sections_[table.sh_link].sh_offset, sections_[table.sh_link].sh_size);
    if (names_.empty() || names_.back() != '\0') throw EnvironmentError(not_elf);
  }
}

std::vector<ElfFile::Object> ElfFile::objects_named(const std::string& name) const {
  const std::string in_package = "/" + name;
  std::vector<Object> found;
  for (const Elf64_Sym& symbol : symbols_) {
    if (symbol.st_shndx >= sections_.size() || !holds_variables(sections_[symbol.st_shndx]) ||
        symbol.st_name >= names_.size())
      continue;
    if (const std::string_view its = &names_[symbol.st_name];
        its == name || its.ends_with(in_package))
      found.push_back({symbol.st_value, symbol.st_size});
  }
  return found;
}

std::vector<ElfFile::Object> ElfFile::words_equal_to(std::int64_t value) const {
  std::vector<Object> found;
  for (const Elf64_Shdr& section : sections_) {
    if (!holds_variables(section)) continue;
    const auto words = read<std::int64_t>(section.sh_offset, section.sh_size);
    for (std::size_t i = 0; i < words.size(); ++i)
      if (words[i] == value) found.push_back({section.sh_addr + i * sizeof value, sizeof value});
  }
  return found;
}

}  // namespace clew
