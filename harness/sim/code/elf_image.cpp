#include "harness/sim/code/elf_image.h"

namespace clew::sim {

ElfImage::ElfImage(const std::string& path) : file_(::open(path.c_str(), O_RDONLY | O_CLOEXEC)) {
  if (!file_) throw UnreadableCode(errno_text("cannot be read", errno));
  elf_version(EV_CURRENT);
  elf_.reset(elf_begin(file_.get(), ELF_C_READ_MMAP, nullptr));
  GElf_Ehdr header{};
  if (gelf_getehdr(handle(), &header) == nullptr) throw_damaged("it has no ELF header");
  std::size_t size = 0;
  const char* begin = elf_rawfile(handle(), &size);
  bytes_ = {begin, size};
  if (header.e_shoff > size || size - header.e_shoff < header.e_shnum * sizeof(GElf_Shdr))
    throw_damaged("its end is missing");
  for (int index = 0; index < header.e_phnum; ++index)
    if (GElf_Phdr segment{};
        gelf_getphdr(handle(), index, &segment) != nullptr && segment.p_type == PT_LOAD)
      segments_.push_back(segment);
}

ElfImage::Section ElfImage::section(std::string_view name) const {
  std::size_t names = 0;
  elf_getshdrstrndx(handle(), &names);
  for (Elf_Scn* it = nullptr; (it = elf_nextscn(handle(), it)) != nullptr;) {
    GElf_Shdr header{};
    if (gelf_getshdr(it, &header) == nullptr || header.sh_type == SHT_NOBITS) continue;
    if (const char* found = elf_strptr(handle(), names, header.sh_name);
        found != nullptr && name == found)
      return {header.sh_addr,
              bytes_from(bytes_, header.sh_offset, header.sh_size).substr(0, header.sh_size)};
  }
  return {};
}

std::vector<ElfImage::Section> ElfImage::executable_parts() const {
  std::vector<Section> parts;
  for (Elf_Scn* it = nullptr; (it = elf_nextscn(handle(), it)) != nullptr;)
    if (GElf_Shdr header{};
        gelf_getshdr(it, &header) != nullptr && (header.sh_flags & SHF_EXECINSTR) != 0)
      parts.push_back({header.sh_addr, at(header.sh_addr).substr(0, header.sh_size)});
  if (!parts.empty()) return parts;
  for (const GElf_Phdr& it : segments_)
    if ((it.p_flags & PF_X) != 0) parts.push_back({it.p_vaddr, at(it.p_vaddr)});
  return parts;
}

std::string ElfImage::relocated(const Section& data) const {
  std::string bytes(data.bytes);
  if (bytes.size() < sizeof(Elf64_Addr)) return bytes;
  for (const std::string_view table : {section(".rela").bytes, section(".rela.dyn").bytes})
    for (std::size_t at = 0; at < table.size(); at += sizeof(Elf64_Rela))
      if (const auto it = number_at<Elf64_Rela>(table, at);
          it.r_info == R_X86_64_RELATIVE &&
          it.r_offset - data.address <= bytes.size() - sizeof it.r_addend)
        std::memcpy(&bytes[it.r_offset - data.address], &it.r_addend, sizeof it.r_addend);
  return bytes;
}

const GElf_Phdr* ElfImage::segment_of(std::uint64_t address) const {
  for (const GElf_Phdr& it : segments_)
    if (address - it.p_vaddr < it.p_filesz) return &it;
  return nullptr;
}

std::string_view ElfImage::at(std::uint64_t address) const {
  const GElf_Phdr* it = segment_of(address);
  if (it == nullptr) return {};
  return bytes_from(bytes_, it->p_offset, it->p_filesz)
      .substr(0, it->p_filesz)
      .substr(address - it->p_vaddr);
}

// The linker gives the address 0 to code that it has dropped.
std::optional<std::uint64_t> ElfImage::offset_of_code(std::uint64_t address) const {
  const GElf_Phdr* it = segment_of(address);
  if (it == nullptr || (it->p_flags & PF_X) == 0 || address < sizeof(GElf_Ehdr))
    return std::nullopt;
  return address - it->p_vaddr + it->p_offset;
}

}  // namespace clew::sim
