#pragma once

#include <string>
#include <vector>

#include "reports/results/results.h"

namespace clew {

// What a failing run has in common with others that fail in the same way, whatever their keys,
// values, times and seeds:
//
//   system:workload:model:class:faults      etcd:register:cas-register:stale-read:partition
//
// `class` is the anomaly's; of an unnamed one also the functions of its calls; unknown-time-limit
// and gate-recovery where nothing was violated; "unclassified" where keys fail beyond those
// with a counterexample. `faults` were in force in its window, or had been healed last before it;
// "quiet" if none was. Everything that is wrong with the run has one; sorted, none for a pass.
std::vector<std::string> fingerprints(const Results& results);

inline constexpr const char* unclassified_anomaly = "unclassified";

// Fills in its signature and its cause.
void identify(RuledFinding& finding, const Results& results);

// Whether this key fails only because reads were stale.
bool is_only_stale(const Results& results, const Verdict& verdict, const std::string& key);

}  // namespace clew
