#include "checkers/transactions/txn_verdict.h"

#include "checkers/transactions/cores.h"
#include "checkers/transactions/decide.h"
#include "checkers/transactions/describe.h"
#include "checkers/transactions/evidence.h"
#include "harness/util/text.h"

namespace clew::txn {
namespace {

std::string reason_of(const Verdict& verdict, const Decision& decision) {
  std::vector<std::string> names;
  names.reserve(decision.findings.size());
  for (const Finding& finding : decision.findings) names.push_back(finding.name);
  std::string out = "Isolation level " + verdict.isolation;
  out += verdict.outcome == Outcome::valid     ? " holds"
         : verdict.outcome == Outcome::invalid ? " is violated by " + join(names, ", ")
                                               : " is not decided";
  if (decision.cause.is(cause_code::vacuous)) return out;
  if (verdict.not_refuted.empty()) return out + ". Every level is refuted";
  if (verdict.outcome == Outcome::valid && level_named(verdict.isolation) == Level{}) return out;
  return out + ". Strongest not refuted: " + join(verdict.not_refuted, ", ");
}

}  // namespace

Verdict verdict_of(const TxnHistory& history, const std::string& level, const Limits& limits,
                   const std::stop_token& stop) {
  const auto started = Clock::now();
  ReadLimits budget{.memory_bytes = limits.memory_bytes, .stop = stop};
  if (limits.time < std::chrono::hours(24 * 365)) budget.deadline = started + limits.time;
  // Every level holds if nothing committed, which says nothing about the system.
  const Decision decision =
      history.acknowledged.empty()
          ? Decision{.cause = {cause_code::vacuous, "vacuous: no transaction committed"}}
          : decide(history, level_named(level), budget);
  Verdict verdict{.checker = "transactions",
                  .outcome = decision.outcome,
                  .cause = decision.cause,
                  .model = model_name(history.datatype),
                  .isolation = level};
  for (const Level each : decision.not_refuted) verdict.not_refuted.push_back(name_of(each));
  verdict.reason = reason_of(verdict, decision);
  if (!decision.findings.empty()) {
    Cores cores(history, stop);
    for (const Finding& finding : decision.findings)
      if (verdict.counterexamples.size() < limits.counterexamples)
        verdict.counterexamples.push_back(describe(history, finding, cores.of(finding)));
  }
  if (limits.proofs)
    verdict.proofs.push_back(
        {.outcome = decision.outcome, .evidence = evidence_json(history, level, decision)});
  verdict.check_time = Clock::now() - started;
  return verdict;
}

}  // namespace clew::txn
