#include "harness/node/program_variables.h"

#include <sys/ptrace.h>

#include <charconv>
#include <csignal>
#include <cstring>
#include <utility>

#include "harness/node/descriptors.h"
#include "harness/node/elf_file.h"
#include "harness/node/process.h"

namespace clew {
namespace {

// A position-independent executable is not at the addresses that its file gives.
std::uint64_t entry_in_memory(const std::filesystem::path& process) {
  const Fd vector = open_or_throw(process / "auxv", O_RDONLY);
  for (std::array<std::uint64_t, 2> pair{}; ::read(vector.get(), pair.data(), sizeof pair) > 0;)
    if (pair[0] == AT_ENTRY) return pair[1];
  throw EnvironmentError("the process has no entry point");
}

ElfFile::Object locate_variable(const ElfFile& program, const ProgramVariable& variable) {
  if (program.is_stripped()) {
    if (variable.initially != 0)
      if (const auto words = program.words_equal_to(variable.initially); words.size() == 1)
        return words.front();
    throw EnvironmentError("the program has no symbols; use a build that is not stripped");
  }
  const std::vector<ElfFile::Object> found = program.objects_named(variable.symbol);
  if (found.empty())
    throw EnvironmentError(
        "the program has no initialized variable of that name; nm lists them with type d or D");
  if (found.size() > 1) throw EnvironmentError("several variables have that name");
  const std::uint64_t size = found.front().size;
  if (size != sizeof(std::int64_t) && size != sizeof(std::int32_t))
    throw EnvironmentError("it has " + std::to_string(size) + " bytes, not 4 or 8");
  if (size == sizeof(std::int32_t) && !std::in_range<std::int32_t>(variable.value))
    throw EnvironmentError(std::to_string(variable.value) + " does not fit in its 4 bytes");
  return found.front();
}

// Not through /proc/PID/mem, which is read-only for an isolated copy of a server.
void set_variable(pid_t pid, const ElfFile& program, const ProgramVariable& variable) {
  const ElfFile::Object object = locate_variable(program, variable);
  const std::uint64_t address =
      object.address + entry_in_memory("/proc/" + std::to_string(pid)) - program.entry();
  errno = 0;
  long word = ::ptrace(PTRACE_PEEKDATA, pid, address, nullptr);
  std::memcpy(&word, &variable.value, object.size);
  if (errno != 0 || ::ptrace(PTRACE_POKEDATA, pid, address, word) != 0)
    throw EnvironmentError(errno_text("ptrace()", errno));
}

std::filesystem::path executable_of(pid_t pid) { return "/proc/" + std::to_string(pid) + "/exe"; }

}  // namespace

ProgramVariable parse_variable(const std::string& symbol, const std::string& value) {
  ProgramVariable variable{symbol};
  const char* end = value.data() + value.size();
  if (const auto got = std::from_chars(value.data(), end, variable.value);
      got.ec != std::errc{} || got.ptr != end)
    throw UsageError(symbol + " needs an integer such as 4096, not '" + value + "'");
  return variable;
}

void set_program_variables(pid_t pid, const std::vector<ProgramVariable>& variables) {
  if (variables.empty()) return;
  const ElfFile program(executable_of(pid));
  for (const ProgramVariable& variable : variables) try {
      set_variable(pid, program, variable);
    } catch (const EnvironmentError& e) {
      std::error_code gone;
      throw EnvironmentError("cannot set " + variable.symbol + " in " +
                             read_symlink(executable_of(pid), gone).string() + ": " + e.what());
    }
}

std::string why_cannot_set(const std::filesystem::path& program,
                           const ProgramVariable& variable) try {
  const auto try_and_kill = [&](pid_t pid) {
    set_variable(pid, ElfFile(program), variable);
    ::kill(pid, SIGKILL);
  };
  const Process trial({.argv = {program}, .die_with_thread = true, .at_exec = try_and_kill});
  return {};
} catch (const EnvironmentError& e) { return e.what(); }

}  // namespace clew
