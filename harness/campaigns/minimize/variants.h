#pragma once

#include <vector>

#include "harness/campaigns/minimize/episodes.h"

namespace clew {

// A plan in parts, so that its episodes can be repeated.
struct PlanVariant {
  RunPlan base{};  // Its schedule does not count.
  Episodes episodes{};
};

// Variants of `failure` that leave less to the seed: they aim at the nodes that it hit, and wait
// for the elections that it met by chance.
std::vector<PlanVariant> tightened_variants(const FailedPlan& failure, Nanos election);

// Variants that give a race more chances: more requests, on one key, and faults right at their
// events. `first` has the load of the finding, which bounds theirs.
std::vector<PlanVariant> denser_variants(const PlanVariant& variant, const RunPlan& first);

}  // namespace clew
