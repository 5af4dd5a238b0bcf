#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/history.h"

namespace clew {

// A time in which no change was acknowledged.
struct Silence {
  Nanos from{}, to{};  // From the beginning or one that was, to the next or to the last try.
  bool first = false;  // None was before it: the cluster need not be the reason.
};

// Those of `shortest` and more, in order. `changes` tells the functions that change something.
std::vector<Silence> silences(const History& history,
                              const std::function<bool(const std::string&)>& changes,
                              Nanos shortest);

}  // namespace clew
