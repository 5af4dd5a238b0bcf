#include "harness/sim/intercept/memory_map.h"

#include <sys/sysmacros.h>

#include <sstream>

#include "harness/sim/intercept/tracee.h"

namespace clew::sim {

std::vector<Mapping> memory_map(Tid thread) {
  std::vector<Mapping> all;
  std::istringstream lines(tracee::proc_file(thread, "maps"));
  for (Mapping it; lines >> std::hex >> it.begin; it = {}) {
    char separator = 0;
    std::string access;
    unsigned major = 0, minor = 0;
    lines >> separator >> it.end >> access >> it.offset >> major >> separator >> minor >>
        std::dec >> it.inode;
    std::getline(lines, it.path);
    it.path.erase(0, it.path.find_first_not_of(' '));
    it.is_readable = access.at(0) == 'r';
    it.is_writable = access.at(1) == 'w';
    it.is_executable = access.at(2) == 'x';
    it.is_shared = access.at(3) == 's';
    it.device = makedev(major, minor);
    all.push_back(it);
  }
  return all;
}

std::optional<Mapping> mapping_at(Tid thread, Address address) {
  for (Mapping& mapping : memory_map(thread))
    if (mapping.begin <= address && address < mapping.end) return std::move(mapping);
  return std::nullopt;
}

}  // namespace clew::sim
