#include "harness/analysis/claims.h"

#include <algorithm>
#include <map>

#include "checkers/oracles/fault_facts.h"
#include "checkers/oracles/oracle.h"
#include "checkers/ruling/fault_model_rules.h"
#include "checkers/ruling/rules.h"
#include "harness/analysis/claim_evidence.h"
#include "harness/analysis/earlier_exam.h"
#include "harness/fault_state/round_step.h"
#include "harness/systems/features.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "reports/results/defects.h"
#include "reports/results/exam.h"
#include "reports/results/fingerprint.h"
#include "reports/results/idle_faults.h"
#include "reports/results/waivers.h"

namespace clew {
namespace {

// Held if the run has some of each evidence that it needs.
Claim counted_claim(const ClaimDefinition& definition, const ClaimEvidence& evidence) {
  Claim claim{.name = definition.name};
  for (const NeededEvidence& needed : definition.evidence) {
    if (needed.why_none == nullptr) continue;
    if (claim.reason.empty() && evidence[needed.name] == 0) claim.reason = needed.why_none;
    claim.count = claim.reason.empty() ? evidence[needed.name] : 0;
    claim.counted = needed.what;
  }
  if (claim.count > 0) claim.status = ClaimStatus::held;
  return claim;
}

std::vector<Claim> counted_claims(const Results& results) {
  const ClaimEvidence evidence = evidence_of(results);
  std::vector<Claim> claims;
  for (const ClaimDefinition& definition : claim_definitions()) {
    if (!contains(optional_claim_names(), definition.name) || results.coverage.exam)
      claims.push_back(counted_claim(definition, evidence));
    if (results.system.empty()) break;
  }
  return claims;
}

// The claim that is about such faults; null if none is.
const char* claim_about(const FaultRecord& fault) {
  const FaultEffects effects = effects_of(fault);
  if (effects.changes_membership) return claim_name::membership;
  if (effects.upgrades) return claim_name::upgrades;
  return is_crash(effects) ? claim_name::recovery : nullptr;
}

// Rounds are drawn as far as the time allows. A run sets out to apply each fault outside of one.
std::string fault_tried_in_vain(const Results& results, const std::string& claim) {
  const FaultRecord* tried = nullptr;
  for (const FaultRecord& fault : results.faults) {
    if (const char* about = claim_about(fault); about == nullptr || about != claim) continue;
    if (fault.verified || (fault.applied != never && fault.error.empty())) return {};
    if (tried == nullptr && round_of(fault).empty() && !was_left_out(fault)) tried = &fault;
  }
  if (tried == nullptr) return {};
  return "no " + tried->fault + " took effect" +
         (tried->error.empty() ? "" : "; " + tried->id + " " + tried->error);
}

// What is no oracle checks the responses that clients got.
std::string claim_checked_by(const Verdict& verdict) {
  if (verdict.checker == final_reads_checker) return claim_name::durability;
  const std::unique_ptr<Oracle> oracle = oracle_named(verdict.checker);
  if (!oracle) return claim_name::linearizability;
  return verdict.outcome == Outcome::invalid ? oracle->refuted_claim({.anomaly = verdict.anomaly})
                                             : oracle->claim();
}

class ClaimTable {
 public:
  explicit ClaimTable(const Results& results) : results_(results), all_(counted_claims(results)) {}

  void add(const Verdict& verdict) {
    const std::string claim = claim_checked_by(verdict);
    if (verdict.by_promise && results_.expects_promised && !has_finding(results_, verdict)) {
      lower(claim, ClaimStatus::not_applicable,
            "this mode promises less: " + results_.promise.words);
    }
    for (const Tolerated& it : verdict.tolerated) {
      if (it.rule == known_issue_rule) lower(claim, ClaimStatus::waived, it.example);
      if (it.rule == declined_claim_rule)
        lower(claim_name::progress, ClaimStatus::not_applicable,
              "the system does not promise it under a gray failure: " + it.example);
    }
    const std::optional<Cause> doubt = doubt_of(results_, verdict);
    if (doubt) lower(claim, ClaimStatus::not_shown, *doubt);
    // A wrong history that no rule blames on the system shows nothing about its disks either.
    if (doubt && verdict.outcome == Outcome::invalid && !oracle_named(verdict.checker) &&
        !results_.system.empty())
      lower(claim_name::durability, ClaimStatus::not_shown, *doubt);
  }

  void add(const RuledFinding& finding) {
    const ClaimStatus status = finding.waiver ? ClaimStatus::waived : ClaimStatus::violated;
    const std::string& reason = finding.sentence;
    lower(finding.claim, status, reason);
    if (finding.claim == claim_name::gray_failures) lower(claim_name::progress, status, reason);
    if (results_.system.empty() || finding.anomaly == unclassified_anomaly) return;
    if (finding.diagnosis == "replica-divergence") lower(claim_name::convergence, status, reason);
    for (const Blame& blame : blames_of(results_, finding, finding.claim))
      if (blame.is_certain) {
        lower(blame.claim, status, reason);
      } else if (status == ClaimStatus::violated) {
        lower(blame.claim, ClaimStatus::not_shown,
              std::string("the run has a violation after ") + blame.after);
      }
  }

  void add_shortfall(const char* claim, const std::string& what) {
    if (!what.empty()) lower(claim, ClaimStatus::not_shown, what);
  }

  // Of two reasons for the same status, the first stays.
  void lower(const std::string& name, ClaimStatus status, const std::string& reason) {
    using enum ClaimStatus;
    static const std::map<ClaimStatus, int> gravity{{held, 0},           {not_tested, 0},
                                                    {not_applicable, 1}, {waived, 2},
                                                    {not_shown, 3},      {violated, 4}};
    auto claim = std::ranges::find(all_, name, &Claim::name);
    if (claim == all_.end()) claim = all_.insert(claim, {.name = name});
    if (gravity.at(status) <= gravity.at(claim->status)) return;
    claim->status = status;
    claim->reason = reason;
  }

  std::vector<Claim> take() { return std::move(all_); }

 private:
  const Results& results_;
  std::vector<Claim> all_;
};

}  // namespace

std::vector<Claim> checked_claims(const Results& results) {
  ClaimTable claims(results);
  // The finding that stands for a defect is the better reason.
  for (const RuledFinding& finding : leading_findings(results)) claims.add(finding);
  for (const RuledFinding& finding : results.findings) claims.add(finding);
  for (const Verdict& verdict : results.verdicts) claims.add(verdict);
  using namespace claim_name;
  claims.add_shortfall(linearizability, results.verdicts.empty() ? "nothing was checked" : "");
  claims.add_shortfall(linearizability, join(results.vacuous, ", "));
  for (const char* claim : {recovery, membership, upgrades})
    claims.add_shortfall(claim, fault_tried_in_vain(results, claim));
  if (!results.coverage.exam) return claims.take();  // An earlier release let idle faults pass.
  for (const IdleFault& idle : idle_faults(results)) {
    const char* claim = claim_about(*idle.first_try);
    claims.add_shortfall(claim == nullptr ? linearizability : claim, idle.sentence);
  }
  return claims.take();
}

std::vector<Claim> claims_of(const Results& results) {
  const std::optional<Exam>& exam = results.coverage.exam;
  return claims_after_exam(checked_claims(results), exam ? *exam : earlier_exam(results),
                           has_verdict_of(results, "linearizable") ? "the history is linearizable"
                                                                   : "the history has no anomaly");
}

std::optional<Cause> doubt_of(const Results& results, const Verdict& verdict) {
  if (verdict.outcome == Outcome::unknown)
    return verdict.cause.empty() ? Cause::from_message(verdict.reason) : verdict.cause;
  if (verdict.outcome == Outcome::valid) return std::nullopt;
  if (has_finding(results, verdict)) {
    if (!is_waived(results, verdict)) return std::nullopt;
    for (const KeyVerdict& key : verdict.keys)
      if (key.outcome == Outcome::unknown) return key.cause;
  } else if (const auto& weaker = verdict.by_promise;
             results.expects_promised && weaker && weaker->outcome == Outcome::unknown) {
    return weaker->code.empty() ? Cause::from_message(weaker->reason)
                                : Cause(weaker->code, weaker->reason);
  }
  return verdict.cause.empty() ? std::nullopt : std::optional(verdict.cause);
}

std::vector<Blame> blames_of(const Results& results, const RuledFinding& finding,
                             const std::string& claim) {
  const bool of_data = claim == claim_name::linearizability || claim == claim_name::convergence;
  std::vector<Blame> blames;
  for (const FaultRecord& fault : results.faults) {
    if (fault.applied == never || fault.applied > finding.at) continue;
    const FaultEffects effects = effects_of(fault);
    const bool in_window = std::ranges::count(finding.window.faults, fault.id) > 0;
    if (is_crash(effects) && of_data && finding.diagnosis != "stale-read")
      blames.push_back({claim_name::durability, finding.diagnosis == "lost-write" && in_window,
                        "a crash, which may be its cause"});
    if (effects.changes_membership)
      blames.push_back({claim_name::membership,
                        in_window && (of_data || claim == claim_name::one_leader),
                        "a membership change, which may be its cause"});
    if (effects.upgrades) blames.push_back({claim_name::upgrades, true, "an upgrade"});
  }
  return blames;
}

}  // namespace clew
