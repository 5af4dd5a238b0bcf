#pragma once

#include <algorithm>

#include "reports/results/ruling.h"

namespace clew::testing {

// An oracle of that name has failed with it. rule_findings() then completes it.
inline void add_finding(Results& results, RuledFinding finding) {
  if (std::ranges::count(results.verdicts, finding.checker, &Verdict::checker) == 0)
    results.verdicts.push_back(
        {.checker = finding.checker, .outcome = Outcome::invalid, .anomaly = finding.anomaly});
  results.outcome = Outcome::invalid;
  add_oracle_findings(results, {std::move(finding)});
}

inline Results ruled(Results results) {
  rule_findings(results);
  return results;
}

// For results whose verdicts or faults a test has edited.
inline Results ruled_anew(Results results) {
  results.findings.clear();
  return ruled(std::move(results));
}

}  // namespace clew::testing
