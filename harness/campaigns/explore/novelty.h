#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "harness/clock.h"

namespace clew {

struct Results;

namespace explore {

// What a run reached, each with the time at which it first did; `never` if that is not known.
using Features = std::map<std::string, Nanos>;

// The kinds of line in its servers' logs, and the pairs of its situations, which include the
// `sometimes` assertions.
Features features_of(const Results& results, const std::filesystem::path& folder);

}  // namespace explore

}  // namespace clew
