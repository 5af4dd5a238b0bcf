// Liveness of membership changes: a serving cluster must respond to them, and take a new voter.
// The other liveness checks excuse a cluster whose change was never finished.

#include <algorithm>
#include <map>
#include <set>

#include "checkers/oracles/excuses.h"
#include "checkers/oracles/overload.h"
#include "checkers/oracles/scanning_oracle.h"
#include "harness/fault_effects.h"
#include "harness/fault_state/heal_codes.h"
#include "harness/fault_state/round_step.h"

namespace clew {
namespace {

// Of the last attempt, when all else is healed. One as long has failed before it.
constexpr Nanos join_limit = std::chrono::seconds(30);

bool is_unhealed(const FaultRecord& fault) {
  return fault.applied != never && fault.healed == never;
}

// The requests in a user's description may be wrong, unless they have worked.
bool has_proven_requests(const FaultRecord& change, const RunEvidence& run) {
  return !run.is_toml_system || has_flag(change, "verified") ||
         std::ranges::any_of(run.faults, [&](const FaultRecord& other) {
           return other.fault == change.fault && other.kind == change.kind &&
                  other.verified_healed && other.error.empty();
         });
}

// By the faults outside its round, or by another change that failed and so left other members.
bool was_undisturbed(const FaultRecord& change, const RunEvidence& run) {
  if (std::ranges::any_of(run.faults, [&](const FaultRecord& other) {
        return other.applied == never && !other.hit.is_nil() && other.healed == never &&
               effects_of(other).changes_membership;
      }))
    return false;
  std::vector<FaultRecord> others = run.faults;
  std::erase_if(others,
                [&](const FaultRecord& other) { return round_of(other) == round_of(change); });
  return excuse_for_data(run.faults).empty() &&
         excuse_for_silence(others, run.nodes.size()).empty() &&
         std::ranges::none_of(others, [&](const FaultRecord& other) {
           return other.applied != never && other.healed > change.applied;
         });
}

bool was_alone(const FaultRecord& change, const RunEvidence& run) {
  return excuse_for_data(run.faults).empty() &&
         excuse_for_silence(run.faults, run.nodes.size(), change.applied).empty() &&
         std::ranges::none_of(run.faults, [&](const FaultRecord& other) {
           return &other != &change && other.applied < change.healing &&
                  other.healed > change.applied;
         });
}

class JoinScan final : public VerdictScan {
 public:
  explicit JoinScan(const RunEvidence& run) : run_(run) {
    for (const FaultRecord& change : run.faults)
      if (change.heal_code == change_unanswered && was_alone(change, run))
        unanswered_.try_emplace(&change);
  }

  void see(const ClientEvent& event) override {
    if (event.op.kind != Kind::ok) return;
    last_success_ = event.op.time;
    for (auto& [change, seconds] : unanswered_)
      if (event.changes && change->applied < last_success_ && last_success_ < change->healing)
        seconds.insert(last_success_ / std::chrono::seconds(1));
  }

  // No verdict if every change was finished.
  std::optional<Verdict> verdict(const History& /*outline*/) override {
    std::optional<Verdict> found = hung_change();
    for (const FaultRecord& change : run_.faults) {
      // Only a scenario is sure to keep other faults from disturbing a member that joins.
      if (!is_unhealed(change) || !effects_of(change).changes_membership ||
          round_of(change).empty() || !run_.why_incomplete.empty())
        continue;
      Verdict failed = failed_join(change);
      if (failed.outcome == Outcome::invalid) return failed;
      if (!found) found = std::move(failed);
    }
    return found;
  }

 private:
  // Whoever is to blame, the cluster is not whole and the other liveness checks are off.
  Verdict failed_join(const FaultRecord& change) const {
    const std::string what = names_listed(nodes_hit(change.hit)) + " did not become a voter";
    const std::string error = change.id + " " + change.error.substr(0, change.error.find(';'));
    if (last_success_ - join_limit < change.healing || !has_proven_requests(change, run_) ||
        !was_undisturbed(change, run_) ||
        was_overloaded(change.healing, last_success_, run_.cpu_waits))
      return {.outcome = Outcome::unknown,
              .cause = {"unfinished-membership-change", "a membership change was never finished"},
              .reason = what + ": " + error};
    return {.outcome = Outcome::invalid,
            .reason = what + ", though the cluster served: " + error,
            .anomaly = "no-join",
            .onset = Onset{.first_symptom = change.applied}};
  }

  std::optional<Verdict> hung_change() const {
    for (const auto& [change, seconds] : unanswered_) {
      if (std::chrono::seconds(std::ssize(seconds)) < join_limit ||
          was_overloaded(change->applied, change->healing, run_.cpu_waits))
        continue;
      return Verdict{.outcome = Outcome::invalid,
                     .reason = "The leader responded to no membership change for " +
                               format_duration(change->healing - change->applied) + " after " +
                               change->id + ", though writes succeeded",
                     .anomaly = change_unanswered,
                     .onset = Onset{.first_symptom = change->applied}};
    }
    return std::nullopt;
  }

  const RunEvidence& run_;
  Nanos last_success_{};
  // The seconds in which a write succeeded meanwhile.
  std::map<const FaultRecord*, std::set<std::int64_t>> unanswered_;
};

struct JoinsOracle final : ScanningOracle {
  static constexpr std::string_view name = "joins";
  static constexpr std::string_view summary =
      "liveness: membership changes get a response, and a new member becomes a voter";
  static constexpr int rank = 7;

  std::unique_ptr<VerdictScan> scan(const RunEvidence& run) const override {
    return std::make_unique<JoinScan>(run);
  }
  Needs needs() const override { return Needs::evidence_and_outcomes; }
  std::string_view headline(const Verdict& invalid) const override {
    return invalid.anomaly == change_unanswered ? "MEMBERSHIP CHANGES HANG"
                                                : "A NEW MEMBER DOES NOT JOIN";
  }
  bool fails_if_writes_are_lost() const override { return true; }
  const char* claim() const override { return claim_name::progress; }
};

const Register<Oracle, JoinsOracle> joins_oracle_registered;

}  // namespace
}  // namespace clew
