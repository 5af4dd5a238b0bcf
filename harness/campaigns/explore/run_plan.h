#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/fault_record.h"

namespace clew::explore {

// One simulated run of a search: what is added to the options that the user gave.
struct RunPlan {
  std::uint64_t seed = 0;
  std::map<std::string, std::string> options{};  // By name, without the dashes.
  std::vector<FaultRecord> schedule{};
  Nanos time_limit{};
};

}  // namespace clew::explore
