#include "harness/campaigns/launcher/process_tree.h"

#include <unistd.h>

#include <fstream>
#include <sstream>
#include <string>

namespace clew {

namespace fs = std::filesystem;

namespace {

// Empty once the process has ended.
std::vector<fs::path> proc_entries(const fs::path& folder) {
  std::vector<fs::path> entries;
  std::error_code gone;
  for (fs::directory_iterator it(folder, gone), end; !gone && it != end; it.increment(gone))
    entries.push_back(*it);
  return entries;
}

}  // namespace

std::vector<fs::path> tested_processes(pid_t run) {
  std::error_code gone;
  const fs::path own = fs::read_symlink("/proc/self/exe", gone);
  std::vector<fs::path> found{"/proc/" + std::to_string(run)};
  for (std::size_t next = 0; next < found.size(); ++next)
    for (const fs::path& thread : proc_entries(found[next] / "task")) {
      std::ifstream children(thread / "children");
      for (std::string child; children >> child;) found.emplace_back("/proc/" + child);
    }
  std::erase_if(found, [&](const fs::path& process) {
    const fs::path program = fs::read_symlink(process / "exe", gone);
    return program == own || program.filename() == "clew-disk";
  });
  return found;
}

Nanos cpu_time_of(const fs::path& process) {
  constexpr int first_time = 11, times = 4;  // Among the fields after its name.
  std::string line;
  std::getline(std::ifstream(process / "stat"), line);
  std::istringstream fields(line.substr(line.rfind(')') + 1));
  long ticks = 0;
  std::string field;
  for (int at = 0; at < first_time + times && fields >> field; ++at)
    if (at >= first_time) ticks += std::stol(field);
  return Nanos(std::chrono::seconds(ticks)) / ::sysconf(_SC_CLK_TCK);
}

std::set<fs::path> code_loaded_by(const fs::path& process) {
  std::set<fs::path> files;
  std::ifstream maps(process / "maps");
  for (std::string range, access, rest; maps >> range >> access && std::getline(maps, rest);)
    if (access.find('x') != access.npos && rest.find('/') != rest.npos)
      files.insert(rest.substr(rest.find('/')));
  std::error_code gone;
  for (const fs::path& descriptor : proc_entries(process / "fd"))
    if (fs::path file = fs::read_symlink(descriptor, gone); file.extension() == ".jar")
      files.insert(std::move(file));
  return files;
}

}  // namespace clew
