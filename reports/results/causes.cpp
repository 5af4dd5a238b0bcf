#include "reports/results/causes.h"

#include <algorithm>
#include <set>

#include "harness/diagnoses.h"
#include "reports/results/fingerprint.h"

namespace clew {

std::vector<std::string> violation_causes(const Results& results) {
  return violation_causes(results, "*");
}

std::vector<std::string> violation_causes(const Results& results, const std::string& fingerprint) {
  std::set<std::string> all, chosen;
  for (const Violation& violation : violations(results)) {
    all.insert(violation.cause);
    if (fits(fingerprint, violation.signature.fingerprint)) chosen.insert(violation.cause);
  }
  // What is undecided goes with the gravest diagnosis of its run. Keys without a counterexample
  // have had their chance to count as stale.
  if (results.lost_writes && results.lost_writes->lost > 0) all.emplace("lost-write");
  const auto gravest = std::find_first_of(history_diagnoses.rbegin(), history_diagnoses.rend(),
                                          all.begin(), all.end());
  if (gravest != history_diagnoses.rend()) {
    if (chosen.erase(missed_write_cause) > 0) chosen.emplace(*gravest);
    if (*gravest != stale_read_diagnosis && chosen.erase("unclassified") > 0)
      chosen.emplace(*gravest);
  }
  return {chosen.begin(), chosen.end()};
}

bool is_covered_by(const std::string& cause, const std::vector<std::string>& known) {
  return std::ranges::any_of(known, [&](const std::string& other) {
    return cause == other || (cause == missed_write_cause && is_history_diagnosis(other)) ||
           (cause == stale_read_diagnosis && other == missed_write_cause);
  });
}

}  // namespace clew
