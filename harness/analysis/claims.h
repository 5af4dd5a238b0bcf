#pragma once

#include <optional>
#include <string>
#include <vector>

#include "reports/results/results.h"

namespace clew {

// What the verdicts and the evidence of a run show of each claim, before its experiments count. A
// history from elsewhere makes only the first.
std::vector<Claim> checked_claims(const Results& results);
// The same after them.
std::vector<Claim> claims_of(const Results& results);

// What keeps a verdict from being valid once its waived violations are set aside; nothing if it is
// valid then, or has a violation that is not waived.
std::optional<Cause> doubt_of(const Results& results, const Verdict& verdict);

// A claim about one kind of fault, which a finding after such a fault violates or puts in doubt.
struct Blame {
  const char* claim;
  bool is_certain;    // The fault is in the finding's window. An earlier one may not be the cause.
  const char* after;  // "a crash, which may be its cause"
};
// `claim` is the one that the finding's check refutes.
std::vector<Blame> blames_of(const Results& results, const RuledFinding& finding,
                             const std::string& claim);

}  // namespace clew
