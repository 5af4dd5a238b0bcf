#pragma once

#include "checkers/ruling/verdict_of.h"
#include "harness/checks/replicas/equal_members.h"

namespace clew {

// What the rules make of an observation of that oracle.
inline std::optional<Verdict> ruled(std::string_view oracle, std::optional<Observation> seen,
                                    const std::vector<FaultRecord>& faults = {}) {
  return verdict_of(*oracle_named(oracle), std::move(seen), {.faults = faults});
}

inline std::optional<Verdict> judge_members(const std::vector<SeenState>& seen,
                                            const std::vector<FaultRecord>& faults) {
  return ruled("members", compare_members(seen, faults), faults);
}

struct VerdictWithFindings : Verdict {
  std::vector<RuledFinding> findings{};
};

inline VerdictWithFindings checked(const Oracle& oracle, const History& history,
                                   const RunEvidence& run) {
  std::vector<RuledFinding> found;
  const auto verdict = verdict_of(oracle, oracle.observe(history, run), run, &found);
  return {verdict.value_or(Verdict{.reason = "no verdict"}), found};
}

}  // namespace clew
