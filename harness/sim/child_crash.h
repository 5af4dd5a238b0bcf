#pragma once

#include <string>
#include <tuple>

#include "harness/clock.h"

namespace clew::sim {

// Of a process that a server has started.
struct ChildCrash {
  Nanos time{};
  int node = 0, signal = 0;
  std::string program{};
};

inline auto members(ChildCrash& it) { return std::tie(it.time, it.node, it.signal, it.program); }

}  // namespace clew::sim
