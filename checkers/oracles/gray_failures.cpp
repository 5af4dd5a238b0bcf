// A leader whose disk hangs still sends heartbeats, and a silent connection still looks open. Many
// systems do not fail over then, so `progress` demands nothing, and this check has its own claim.

#include <algorithm>

#include "checkers/oracles/duty_scan.h"
#include "checkers/oracles/fault_facts.h"
#include "checkers/oracles/stall_limit.h"
#include "checkers/ruling/rules.h"

namespace clew {
namespace {

bool is_outage(const Stall& stall) {
  return stall.scope == Stall::Scope::cluster || stall.scope == Stall::Scope::group ||
         stall.scope == Stall::Scope::key;
}

std::vector<std::string> gray_faults_of(const Stall& stall) {
  std::vector<std::string> ids;
  for (const FaultRecord* fault : stall.duty.faults)
    if (may_be_gray_failure(*fault)) ids.push_back(fault->id);
  return ids;
}

class GrayFailureScan final : public DutyScan {
 public:
  explicit GrayFailureScan(const RunEvidence& run)
      : DutyScan(run, Demand::despite_gray_failures),
        is_needed_(run.knows_all_faults && std::ranges::any_of(run.faults, may_be_gray_failure)),
        usual_(run) {}

  void see(const ClientEvent& event) override {
    if (!is_needed_) return;
    DutyScan::see(event);
    usual_.see(event);
  }

  std::optional<Observation> observe(const History& outline) override {
    usual_stalls_ = usual_.open();
    std::ranges::move(usual_.take_ended(), std::back_inserter(usual_stalls_));
    if (auto missed = DutyScan::observe(outline)) return missed;
    if (roster_of(run_).gray_failures == Stance::declined) return std::nullopt;
    for (const Stall& it : stalls_)
      if (it.scope == Stall::Scope::cluster && it.length() >= it.limit && is_own(it))
        return observation_of(undecided_finding(
            {not_shown_code, describe(it) + ", but " + std::to_string(it.tries) +
                                 " tries are too few to tell why; raise --rate or --concurrency"},
            describe(it)));
    return std::nullopt;
  }

 private:
  // Otherwise `progress` reports it.
  bool is_own(const Stall& stall) const {
    return is_outage(stall) && !gray_faults_of(stall).empty() &&
           std::ranges::none_of(usual_stalls_, [&](const Stall& it) {
             return it.is_missed_duty() && it.duty.from < stall.duty.to &&
                    stall.duty.from < it.duty.to &&
                    (it.scope == Stall::Scope::cluster ||
                     (it.scope == stall.scope && it.what == stall.what));
           });
  }

  std::string describe(const Stall& stall) const {
    return no_write_of(stall) + " for " + format_duration(stall.length()) + " from " +
           format_duration(stall.duty.from) + " on, under " + names_listed(gray_faults_of(stall)) +
           ", though " + names_listed(names_in(run_, stall.duty.majority)) +
           ", a majority, ran unimpaired and could connect to each other";
  }

  std::optional<OracleFinding> finding_for(const Stall& missed) const override {
    if (!is_own(missed)) return std::nullopt;
    return OracleFinding{
        missed.scope == Stall::Scope::cluster ? OracleFinding::Kind::outage
                                              : OracleFinding::Kind::missed_service,
        gray_outage_anomaly,
        describe(missed) + details_of(missed),
        {.last_good = std::max(missed.last_success, Nanos{0}), .first_symptom = missed.duty.from}};
  }

  const bool is_needed_;
  ServiceTracker usual_;
  std::vector<Stall> usual_stalls_{};
};

struct GrayFailuresOracle final : ScanningOracle {
  static constexpr std::string_view name = "gray-failures";
  static constexpr std::string_view summary =
      "liveness: writes go on while the leader is impaired, as by a disk that hangs, and while old "
      "connections are silent but new ones work";
  static constexpr int rank = 2;

  std::unique_ptr<OracleScan> scan(const RunEvidence& run) const override {
    return std::make_unique<GrayFailureScan>(run);
  }
  Needs needs() const override { return Needs::evidence_and_outcomes; }
  std::string_view headline(const Verdict& /*invalid*/) const override {
    return "A GRAY FAILURE STOPS THE CLUSTER";
  }
  // An outage that the file says nothing about leaves progress in doubt.
  const char* claim() const override { return claim_name::progress; }
  const char* refuted_claim(const RuledFinding& /*finding*/) const override {
    return claim_name::gray_failures;
  }
};

const Register<Oracle, GrayFailuresOracle> gray_failures_oracle_registered;

}  // namespace
}  // namespace clew
