#include "harness/analysis/earlier_exam.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "checkers/oracles/claims.h"
#include "checkers/oracles/fault_facts.h"
#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"

namespace clew {
namespace {

// Each fault of such rounds had to take effect once. Empty if it did.
std::string why_missed(const Results& results, const std::string& scenario) {
  std::map<std::string, const FaultRecord*> best_try;  // By fault.
  for (const FaultRecord& step : results.faults) {
    const FaultEffects effects = effects_of(step);
    if (step_of(step).scenario != scenario || effects.clients_only || effects.observes_only ||
        was_left_out(step))
      continue;
    if (const auto [tried, is_new] = best_try.emplace(step.fault, &step); step.verified)
      tried->second = &step;
  }
  for (const auto& [fault, step] : best_try)
    if (!step->verified)
      return step->id + " took no effect" + (step->error.empty() ? "" : ": it " + step->error);
  const std::vector<Untested>& gaps = results.coverage.untested;
  const auto gap = std::ranges::find(gaps, "round:" + scenario, &Untested::code);
  return gap == gaps.end() || !best_try.empty() ? "" : gap->what + " was not played: " + gap->why;
}

}  // namespace

Exam earlier_exam(const Results& results) {
  Exam exam;
  if (results.time_limit < std::chrono::seconds(60)) return exam;
  for (const auto& [scenario, claim] : {std::pair{"clocks", claim_name::linearizability},
                                        std::pair{"failover", claim_name::progress}})
    if (std::string why = why_missed(results, scenario); !why.empty())
      exam.experiments.push_back({.name = scenario, .claims = {claim}, .why = std::move(why)});
  return exam;
}

}  // namespace clew
