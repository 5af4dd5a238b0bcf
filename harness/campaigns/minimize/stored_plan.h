#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/campaigns/minimize/run_plan.h"

namespace clew {

class JsonFields;

// A RunPlan in a file. Its schedule is parsed only for a run.
struct StoredPlan {
  std::uint64_t seed = 0;
  std::vector<std::string> options{};  // "name=value"
  std::string schedule{};
  Nanos time_limit{};
  bool fails_fast = true;

  static StoredPlan of(const RunPlan& plan);
  RunPlan parse(const std::vector<std::string>& nodes) const;  // Throws UsageError.
};

void fields(JsonFields& json, StoredPlan& it);

}  // namespace clew
