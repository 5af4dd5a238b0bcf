#include "harness/sim/probes/breakpoints.h"

#include <sys/syscall.h>
#include <unistd.h>

#include <filesystem>

#include "harness/sim/code/go_table.h"
#include "harness/sim/containers.h"
#include "harness/sim/file_view.h"
#include "harness/sim/intercept/memory_map.h"
#include "harness/sim/plain_view.h"
#include "harness/util/nearest.h"

namespace clew::sim {
namespace {

constexpr char breakpoint = '\xcc';

// A copy of the mount stays writable.
Fd open_proc() {
  constexpr unsigned copy_recursively = 0x8001;  // OPEN_TREE_CLONE | AT_RECURSIVE
  Fd copy(has_namespaces() ? static_cast<int>(::syscall(SYS_open_tree, AT_FDCWD, "/proc",
                                                        copy_recursively | O_CLOEXEC))
                           : -1);
  return copy ? std::move(copy) : open_or_throw("/proc", O_PATH);
}

// Their own functions say nothing of the server that they run.
bool is_interpreter(const std::string& program) {
  const std::string name = std::filesystem::path(program).filename();
  return contains({"java", "python", "pypy", "ruby", "perl", "beam", "dotnet", "php"},
                  name.substr(0, name.find_first_of(".0123456789")));
}

}  // namespace

Breakpoints::Breakpoints(OwnCode own) : own_(std::move(own)), proc_(open_proc()) {}

const Program& Breakpoints::program_of(CodeFile& file) const {
  if (!file.program && file.why_unreadable.empty()) try {
      ElfImage image(file.path);
      const auto read = GoTable::is_in(image) ? read_go_program : read_dwarf_program;
      file.program = read(std::move(image), own_);
    } catch (const UnreadableCode& why) { file.why_unreadable = why.what(); }
  if (!file.program) throw UnreadableCode(file.why_unreadable);
  return *file.program;
}

std::vector<LoadedCode> Breakpoints::look_for_new_code(pid_t process, const std::string& program) {
  std::vector<LoadedCode>& known = processes_[process].code;
  const bool interprets = is_interpreter(program);
  if (interprets && !known.empty()) return {};
  std::vector<LoadedCode> all, news;
  for (const Mapping& it : memory_map(process)) {
    struct stat status {};
    // A file that the server has unpacked is another one in each run.
    if (!it.is_executable || it.is_shared || !it.path.starts_with('/') ||
        (interprets && it.path != program) || !status_of(it.path, status) ||
        is_simulated_device(status.st_dev))
      continue;
    const std::string name = std::filesystem::path(it.path).filename();
    const std::string key = name + " " + std::to_string(status.st_size) + " " +
                            std::to_string(status.st_ctim.tv_sec) + "." +
                            std::to_string(status.st_ctim.tv_nsec);
    CodeFile& file =
        files_
            .try_emplace(
                key, CodeFile{path_in_image(it.path), name, key,
                              interprets ? "runs the server as bytecode, which clew cannot see into"
                                         : "",
                              path_in_container(it.path)})
            .first->second;
    all.push_back({&file, it.begin, it.end, it.begin - it.offset});
    if (std::ranges::count(known, all.back()) == 0) news.push_back(all.back());
  }
  known = std::move(all);
  return news;
}

void Breakpoints::see_fork(pid_t parent, pid_t child) { processes_[child] = {code_of(parent)}; }

int Breakpoints::memory_of(pid_t process) {
  Fd& memory = processes_[process].memory;
  if (!memory)
    memory =
        Fd(::openat(proc_.get(), (std::to_string(process) + "/mem").c_str(), O_RDWR | O_CLOEXEC));
  return memory.get();
}

void Breakpoints::write(pid_t process, Address to, std::string_view bytes) {
  if (::pwrite(memory_of(process), bytes.data(), bytes.size(), static_cast<off_t>(to)) !=
      std::ssize(bytes))
    throw UnreadableCode(errno_text("cannot get breakpoints through /proc/PID/mem", errno));
}

// A page at a time.
void Breakpoints::set(pid_t process, const LoadedCode& code, std::span<const Offset> sorted) {
  constexpr Offset page_size = 4096;
  for (auto it = sorted.begin(), end = it; it != sorted.end(); it = end) {
    const Offset first = *it;
    end = std::lower_bound(it, sorted.end(), (first / page_size + 1) * page_size);
    if (!code.has(code.base + first)) continue;
    std::string bytes(*std::prev(end) - first + 1, '\0');
    if (::pread(memory_of(process), bytes.data(), bytes.size(),
                static_cast<off_t>(code.base + first)) != std::ssize(bytes))
      throw UnreadableCode(errno_text("cannot be read through /proc/PID/mem", errno));
    for (const Offset offset : std::span(it, end))
      if (const char byte = std::exchange(bytes[offset - first], breakpoint); byte != breakpoint)
        code.file->covered[offset] = byte;
    write(process, code.base + first, bytes);
  }
}

const LoadedCode* Breakpoints::take(pid_t process, Address address) {
  for (const LoadedCode& code : code_of(process))
    if (const auto byte = code.file->covered.find(address - code.base);
        code.has(address) && byte != code.file->covered.end()) {
      write(process, address, {&byte->second, 1});
      return &code;
    }
  return nullptr;
}

}  // namespace clew::sim
