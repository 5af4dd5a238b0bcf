#include "harness/analysis/claims.h"

#include <algorithm>
#include <map>
#include <set>

#include "checkers/oracles/fault_facts.h"
#include "checkers/oracles/oracle.h"
#include "checkers/ruling/rules.h"
#include "harness/fault_state/required_rounds.h"
#include "harness/fault_state/round_step.h"
#include "harness/util/text.h"
#include "reports/results/waivers.h"

namespace clew {
namespace {

using EffectTest = bool (*)(const FaultEffects&);

bool changes_members(const FaultEffects& effects) { return effects.changes_membership; }
bool upgrades_servers(const FaultEffects& effects) { return effects.upgrades; }
bool disturbs_cluster(const FaultEffects& it) { return !it.clients_only && !it.observes_only; }

bool has_verdict_of(const Results& results, std::string_view checker) {
  return std::ranges::count(results.verdicts, checker, &Verdict::checker) > 0;
}

template <class Test>
std::uint64_t count_effective(const Results& results, EffectTest kind, const Test& test) {
  return static_cast<std::uint64_t>(std::ranges::count_if(results.faults, [&](const auto& fault) {
    return fault.verified && kind(effects_of(fault)) && test(fault);
  }));
}

std::uint64_t count_healed(const Results& results, EffectTest kind) {
  return count_effective(results, kind, [](const FaultRecord& it) { return it.verified_healed; });
}

std::uint64_t count_outlasted(const Results& results) {
  std::set<std::string> ids;
  for (const FaultImpact& it : results.recovery.faults)
    if (it.progress_after != never || it.recovered_after != never) ids.insert(it.id);
  return count_effective(results, disturbs_cluster,
                         [&](const FaultRecord& it) { return ids.contains(it.id); });
}

std::uint64_t count_examinations(const Results& results) {
  const std::vector<Reached>& all = results.coverage.situations;
  const auto examined = std::ranges::find(all, "replica-examined", &Reached::name);
  const std::uint64_t count = examined == all.end() ? 0 : examined->count;
  // Older runs recorded no situations.
  return std::max<std::uint64_t>(count, has_verdict_of(results, "members") ? 1 : 0);
}

// The evidence for each, and why it would be untested without any.
std::vector<Claim> counted_claims(const Results& results) {
  using namespace claim_name;
  const auto claim = [](const char* name, std::uint64_t count, const char* what, const char* why) {
    return count > 0 ? Claim{name, ClaimStatus::held, count, what}
                     : Claim{name, ClaimStatus::not_tested, 0, what, why};
  };
  const Claim responses = claim(linearizability, results.ops.ok, "successful operations checked",
                                "no operation succeeded");
  if (results.system.empty()) return {responses};
  const bool has_crashed = count_effective(results, is_crash, [](const auto&) { return true; }) > 0;
  const FinalReads& reads = results.final_reads;
  const bool has_terms = has_verdict_of(results, "leaders") ||
                         (has_verdict_of(results, "raft-logs") &&
                          std::ranges::any_of(results.groups, &GroupSummary::logged_elections));
  return {
      responses,
      claim(durability, has_crashed ? reads.keys - reads.unread : 0, "keys read back after a crash",
            has_crashed ? "the workload has no final reads" : "no fault crashed a server"),
      claim(progress, count_outlasted(results), "faults in or after which a write succeeded",
            "no fault disturbed the cluster"),
      claim(one_leader, has_terms ? static_cast<std::uint64_t>(results.leader_changes) : 0,
            "leader changes whose terms were checked",
            has_terms ? "the leader never changed" : "clew knows no terms of this system"),
      claim(convergence, count_examinations(results), "examinations of a replica's data",
            "no replica was examined"),
      claim(membership, count_healed(results, changes_members), "members removed and added again",
            "no fault changed the members"),
      claim(upgrades, count_healed(results, upgrades_servers), "servers upgraded",
            "no fault upgraded a server"),
      claim(health, has_verdict_of(results, "server-health") ? results.nodes.size() : 0,
            "nodes whose logs and exits were checked", "no server's log was checked"),
      claim(recovery, count_healed(results, is_crash), "crashes after which the servers started",
            "no fault crashed a server")};
}

// Rounds are drawn as far as the time allows. A run sets out to apply each fault outside of one.
std::string fault_tried_in_vain(const Results& results, EffectTest kind) {
  const FaultRecord* tried = nullptr;
  for (const FaultRecord& fault : results.faults) {
    if (!kind(effects_of(fault))) continue;
    if (fault.verified || (fault.applied != never && fault.error.empty())) return {};
    if (tried == nullptr && round_of(fault).empty() && !was_left_out(fault)) tried = &fault;
  }
  if (tried == nullptr) return {};
  return "no " + tried->fault + " took effect" +
         (tried->error.empty() ? "" : "; " + tried->id + " " + tried->error);
}

// A default run of the full length sets out to play the rounds of this scenario with each of their
// faults. A shorter one is the user's choice.
std::string required_round_missed(const Results& results, const std::string& scenario) {
  if (results.time_limit < progress_limit) return {};
  std::map<std::string, const FaultRecord*> best_try;  // By fault.
  for (const FaultRecord& step : results.faults)
    if (step_of(step).scenario == scenario && disturbs_cluster(effects_of(step)) &&
        !was_left_out(step))
      if (const auto [tried, is_new] = best_try.emplace(step.fault, &step); step.verified)
        tried->second = &step;
  for (const auto& [fault, step] : best_try)
    if (!step->verified)
      return step->id + " took no effect" + (step->error.empty() ? "" : ": it " + step->error);
  const auto gap = std::ranges::find(results.coverage.untested,
                                     unplayed_gap_topic + (":" + scenario), &Untested::code);
  if (gap == results.coverage.untested.end() || !best_try.empty()) return {};
  return gap->what + " was not played: " + gap->why;
}

// What is no oracle checks the responses that clients got.
std::string claim_checked_by(const Verdict& verdict) {
  if (verdict.checker == final_reads_checker) return claim_name::durability;
  const std::unique_ptr<Oracle> oracle = oracle_named(verdict.checker);
  if (!oracle) return claim_name::linearizability;
  return verdict.outcome == Outcome::invalid ? oracle->refuted_claim(verdict) : oracle->claim();
}

class ClaimTable {
 public:
  explicit ClaimTable(const Results& results) : results_(results), all_(counted_claims(results)) {}

  void add(const Verdict& verdict) {
    const std::string claim = claim_checked_by(verdict);
    if (counted_outcome(results_, verdict) == Outcome::invalid) {
      add_violation(verdict, claim);
    } else if (verdict.outcome == Outcome::invalid) {
      lower(claim, ClaimStatus::not_applicable,
            "this mode promises less: " + results_.promise.words);
    }
    for (const Tolerated& it : verdict.tolerated)
      if (it.rule == known_issue_rule) lower(claim, ClaimStatus::waived, it.example);
    if (const std::optional<Cause> doubt = doubt_of(results_, verdict))
      lower(claim, ClaimStatus::not_shown, *doubt);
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
  void add_violation(const Verdict& verdict, const std::string& claim) {
    const ClaimStatus status =
        is_waived(results_, verdict) ? ClaimStatus::waived : ClaimStatus::violated;
    const std::string& reason =
        verdict.counterexamples.empty() ? verdict.reason : verdict.counterexamples.front().sentence;
    lower(claim, status, reason);
    for (const RunFinding& finding : results_.findings) {
      if (finding.checker != verdict.checker || results_.system.empty()) continue;
      if (finding.diagnosis == "replica-divergence") lower(claim_name::convergence, status, reason);
      for (const Blame& blame : blames_of(results_, finding, claim))
        if (blame.is_certain) {
          lower(blame.claim, status, reason);
        } else if (status == ClaimStatus::violated) {
          lower(blame.claim, ClaimStatus::not_shown,
                std::string("the run has a violation after ") + blame.after);
        }
    }
  }

  const Results& results_;
  std::vector<Claim> all_;
};

}  // namespace

std::vector<Claim> claims_of(const Results& results) {
  ClaimTable claims(results);
  for (const Verdict& verdict : results.verdicts) claims.add(verdict);
  using namespace claim_name;
  claims.add_shortfall(linearizability, results.verdicts.empty() ? "nothing was checked" : "");
  claims.add_shortfall(linearizability, join(results.vacuous, ", "));
  claims.add_shortfall(linearizability, required_round_missed(results, clocks_scenario));
  claims.add_shortfall(progress, required_round_missed(results, failover_scenario));
  claims.add_shortfall(recovery, fault_tried_in_vain(results, is_crash));
  claims.add_shortfall(membership, fault_tried_in_vain(results, changes_members));
  claims.add_shortfall(upgrades, fault_tried_in_vain(results, upgrades_servers));
  return claims.take();
}

std::optional<Cause> doubt_of(const Results& results, const Verdict& verdict) {
  const Outcome outcome = counted_outcome(results, verdict);
  if (outcome == Outcome::unknown && verdict.outcome == Outcome::unknown)
    return verdict.cause.empty() ? Cause::from_message(verdict.reason) : verdict.cause;
  if (outcome == Outcome::unknown) {
    const ByPromise& weaker = *verdict.by_promise;
    return weaker.code.empty() ? Cause::from_message(weaker.reason)
                               : Cause(weaker.code, weaker.reason);
  }
  if (outcome == Outcome::invalid && !is_waived(results, verdict)) return std::nullopt;
  if (outcome == Outcome::invalid)
    for (const KeyVerdict& key : verdict.keys)
      if (key.outcome == Outcome::unknown) return key.cause;
  if (verdict.symptoms.empty() || verdict.cause.empty()) return std::nullopt;
  return verdict.cause;
}

bool is_crash(const FaultEffects& effects) {
  return effects.stops_nodes && !effects.freezes && !effects.graceful &&
         !effects.changes_membership;
}

std::vector<Blame> blames_of(const Results& results, const RunFinding& finding,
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
