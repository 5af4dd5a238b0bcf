#pragma once

#include <string>
#include <vector>

#include "checkers/verdict.h"
#include "harness/fault_record.h"
#include "harness/records/incident.h"

namespace clew {

// The one place that decides whether an incident may pass. Each is a finding or unknown, unless a
// named rule tolerates it. docs/reference/verdicts.md lists the rules.

struct Ruling {
  Outcome outcome = Outcome::invalid;
  std::string rule{};   // Of valid.
  Cause cause{};        // Of unknown.
  std::string fault{};  // The id of the fault that explains it, or may.
};

Ruling rule_on(const Incident& incident, const std::vector<FaultRecord>& faults);

// During a run: whether it is a finding, whatever becomes of the faults that have begun.
bool is_certain_finding(const Incident& incident, const std::vector<FaultRecord>& faults);

// Joins `more` to the group with the same rule and words. The list is bounded, and loses no count.
void add_tolerated(std::vector<Tolerated>& all, Tolerated more);

}  // namespace clew
