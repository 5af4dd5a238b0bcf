#pragma once

#include <string>
#include <vector>

#include "reports/results/fingerprint.h"
#include "reports/results/results.h"

namespace clew {

// Gives each finding that has no waiver the first of `issues` that matches it.
void waive(Results& results, const std::vector<KnownIssue>& issues);
bool matches(const KnownIssue& issue, const RuledFinding& finding);

// Whether it is invalid, and all that it found is waived.
bool is_waived(const Results& results, const Verdict& verdict);
// The same of the whole run. Its outcome stays invalid; its exit code is that of all the rest.
bool is_waived(const Results& results);

// Whether a known issue has waived anything: a violation, or what would have made it unknown.
bool has_waived_findings(const Results& results);

// Whether a run that was cut short fails only for want of a diagnosis that a known issue names.
bool may_be_waived_in_full(const Results& results);

// Whether a crash that is waived has ended the run, and nothing else is wrong with it. Such a run
// is unknown, but among many it counts as waived.
bool was_ended_by_known_issue(const Results& results);

// The reasons of the known issues that waive something, each once: "DB-412, DB-7".
std::string waiver_reasons(const Results& results);

// A sentence for each waived violation.
std::vector<std::string> waived_sentences(const Results& results);
// For the other violations: the [[known_issue]] that would waive each, as lines of TOML.
std::vector<std::string> suggested_waivers(const Results& results);

}  // namespace clew
