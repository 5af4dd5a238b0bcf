#pragma once

#include <string>
#include <vector>

#include "reports/results/results.h"

namespace clew {

// One bug has many fingerprints: its anomalies and faults differ from run to run. Its cause is what
// stays: the diagnosis where there is one, and otherwise the class of the fingerprint.

// A read lacks a write, and the run does not show why.
inline constexpr const char* missed_write_cause = "missed-write";

// Of all violations; sorted, each once.
std::vector<std::string> violation_causes(const Results& results);
// Of those with this fingerprint. A failed gate or an unknown verdict has none.
std::vector<std::string> violation_causes(const Results& results, const std::string& fingerprint);

// Whether `cause` is no news to somebody who knows of `known`.
bool is_covered_by(const std::string& cause, const std::vector<std::string>& known);

}  // namespace clew
