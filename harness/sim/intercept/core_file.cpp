#include "harness/sim/intercept/core_file.h"

#include <elf.h>
#include <sys/procfs.h>
#include <sys/ptrace.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <string>
#include <vector>

#include "harness/node/descriptors.h"
#include "harness/sim/intercept/memory_map.h"
#include "harness/sim/intercept/tracee.h"

namespace clew::sim {
namespace {

constexpr std::uint64_t core_page = 4096;

template <class T>
std::string raw_bytes(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

std::string core_note(std::uint32_t type, std::string body) {
  const Elf64_Nhdr header{sizeof "CORE", static_cast<std::uint32_t>(body.size()), type};
  body.resize((body.size() + 3) / 4 * 4);
  return raw_bytes(header) + "CORE" + std::string(4, '\0') + body;
}

std::string thread_notes(Tid thread) {
  elf_prstatus status{};
  status.pr_pid = thread;
  status.pr_fpvalid = 1;
  tracee::request(PTRACE_GETREGS, thread, 0, &status.pr_reg);
  user_fpregs_struct vectors{};
  tracee::request(PTRACE_GETFPREGS, thread, 0, &vectors);
  return core_note(NT_PRSTATUS, raw_bytes(status)) + core_note(NT_FPREGSET, raw_bytes(vectors));
}

std::string process_notes(pid_t process, Tid thread, const std::vector<Mapping>& mappings) {
  elf_prpsinfo info{};
  info.pr_pid = process;
  std::string words = tracee::proc_file(thread, "cmdline");
  const std::string name = std::filesystem::path(words.substr(0, words.find('\0'))).filename();
  std::ranges::replace(words, '\0', ' ');
  name.copy(info.pr_fname, sizeof info.pr_fname - 1);
  words.copy(info.pr_psargs, sizeof info.pr_psargs - 1);

  std::string ranges, paths;
  std::uint64_t files = 0;
  for (const Mapping& it : mappings) {
    if (it.inode == 0) continue;
    ++files;
    ranges += raw_bytes(std::array{it.begin, it.end, it.offset / core_page});
    paths += it.path + '\0';
  }
  return core_note(NT_PRPSINFO, raw_bytes(info)) +
         core_note(NT_AUXV, tracee::proc_file(thread, "auxv")) +
         core_note(NT_FILE, raw_bytes(std::array{files, core_page}) + ranges + paths);
}

void write_at(const Fd& file, std::string_view bytes, std::uint64_t at) {
  if (::pwrite(file.get(), bytes.data(), bytes.size(), static_cast<off_t>(at)) != std::ssize(bytes))
    throw EnvironmentError(errno_text("writing a core file", errno));
}

// Runtimes reserve gigabytes that they never touch. Those pages stay holes.
void write_memory(const Fd& file, Tid thread, const Mapping& mapping, std::uint64_t at) {
  constexpr std::uint64_t present_or_swapped = 3ULL << 62U;
  const Fd page_map = open_or_throw("/proc/" + std::to_string(thread) + "/pagemap", O_RDONLY);
  std::array<std::uint64_t, 512> entries{};
  std::array<char, core_page> page{};
  const bool is_anonymous = mapping.inode == 0 && mapping.path != "[vdso]";
  for (std::uint64_t i = 0, address = mapping.begin; address < mapping.end;
       ++i, address += core_page) {
    if (i % entries.size() == 0 && ::pread(page_map.get(), entries.data(), sizeof entries,
                                           static_cast<off_t>(address / core_page * 8)) < 0)
      throw EnvironmentError(errno_text("reading a page map", errno));
    if (is_anonymous && (entries[i % entries.size()] & present_or_swapped) == 0) continue;
    if (tracee::read(thread, address, page.data(), page.size()) &&
        std::ranges::any_of(page, [](char byte) { return byte != 0; }))
      write_at(file, {page.data(), page.size()}, at + i * core_page);
  }
}

Elf64_Ehdr core_header(std::size_t segments) {
  Elf64_Ehdr header{};
  std::memcpy(header.e_ident, ELFMAG, SELFMAG);
  header.e_ident[EI_CLASS] = ELFCLASS64;
  header.e_ident[EI_DATA] = ELFDATA2LSB;
  header.e_ident[EI_VERSION] = EV_CURRENT;
  header.e_version = EV_CURRENT;
  header.e_type = ET_CORE;
  header.e_machine = EM_X86_64;
  header.e_phoff = header.e_ehsize = sizeof header;
  header.e_phentsize = sizeof(Elf64_Phdr);
  header.e_phnum = static_cast<std::uint16_t>(segments);
  return header;
}

}  // namespace

void write_core_file(pid_t process, std::span<const Tid> threads,
                     const std::filesystem::path& file) {
  const Tid any = threads.front();
  std::vector<Mapping> mappings = memory_map(any);
  std::string notes = process_notes(process, any, mappings);
  for (const Tid thread : threads) notes += thread_notes(thread);
  // A debugger takes code from the files.
  std::erase_if(mappings, [](const Mapping& it) {
    return !it.is_readable || (it.inode != 0 && it.is_executable && !it.is_writable);
  });

  const Fd out = open_or_throw(file, O_WRONLY | O_CREAT | O_TRUNC, 0600);
  std::string headers = raw_bytes(core_header(mappings.size() + 1));
  std::uint64_t at = headers.size() + (mappings.size() + 1) * sizeof(Elf64_Phdr);
  headers += raw_bytes(Elf64_Phdr{PT_NOTE, 0, at, 0, 0, notes.size(), 0, 4});
  at = (at + notes.size() + core_page - 1) / core_page * core_page;
  for (const Mapping& it : mappings) {
    const std::uint64_t size = it.end - it.begin;
    const auto access = static_cast<std::uint32_t>(PF_R | (it.is_writable ? PF_W : 0) |
                                                   (it.is_executable ? PF_X : 0));
    headers += raw_bytes(Elf64_Phdr{PT_LOAD, access, at, it.begin, 0, size, size, core_page});
    write_memory(out, any, it, at);
    at += size;
  }
  write_at(out, headers + notes, 0);
  if (::ftruncate(out.get(), static_cast<off_t>(at)) != 0)
    throw EnvironmentError(errno_text("writing a core file", errno));
}

}  // namespace clew::sim
