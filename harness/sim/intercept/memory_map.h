#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/sim/intercept/interceptor.h"

namespace clew::sim {

// A line of /proc/PID/maps.
struct Mapping {
  Address begin = 0, end = 0;
  bool is_readable = false, is_writable = false, is_executable = false, is_shared = false;
  std::uint64_t offset = 0, device = 0, inode = 0;
  std::string path{};
};

std::vector<Mapping> memory_map(Tid thread);
std::optional<Mapping> mapping_at(Tid thread, Address address);

}  // namespace clew::sim
