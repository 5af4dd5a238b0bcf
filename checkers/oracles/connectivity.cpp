// Liveness in the partial networks of `connectivity` and `quorum`: where a majority is fully
// connected, writes must succeed, whoever else reaches whom.

#include <algorithm>
#include <set>

#include "checkers/oracles/duty_scan.h"
#include "checkers/oracles/fault_facts.h"
#include "checkers/oracles/scanning_oracle.h"
#include "checkers/oracles/stall_limit.h"
#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"

namespace clew {
namespace {

// A network while it was in force.
struct Stay {
  const FaultRecord* fault = nullptr;
  std::int64_t number = 0, of = 0;  // 0: a bare majority, which is in no list.
  bool has_majority = false;
  std::size_t done = 0;  // Writes.
};

std::int64_t number_in(const Value& hit, const char* name) {
  const Value* number = hit.find(name);
  return number != nullptr && number->is_int() ? number->as_int() : 0;
}

std::vector<Stay> stays_of(const RunEvidence& run) {
  std::vector<Stay> stays;
  RunEvidence alone{.nodes = run.nodes};
  for (const FaultRecord& fault : run.faults) {
    if (!effects_of(fault).partial_network || !fault.verified || !fault.hit.is_object() ||
        fault.healing == never)
      continue;
    alone.faults = {fault};
    stays.push_back({&fault, number_in(fault.hit, "network"), number_in(fault.hit, "of"),
                     duties_between(alone, fault.applied, fault.applied).front().majority.any()});
  }
  return stays;
}

std::string some_of(std::size_t some, std::size_t whole) {
  return std::to_string(some) + " of " + std::to_string(whole);
}

// "12 of the 90 partial networks were seen: 3, 17 ...; changes succeeded in 8 of 8 with a whole
// majority, and in 1 of 4 without one"
std::string coverage(const std::vector<Stay>& stays) {
  std::set<std::int64_t> seen;
  std::size_t due = 0, due_done = 0, others = 0, others_done = 0;
  for (const Stay& stay : stays) {
    if (stay.number == 0) continue;
    seen.insert(stay.number);
    (!stay.has_majority ? others : due) += 1;
    (!stay.has_majority ? others_done : due_done) += stay.done > 0 ? 1 : 0;
  }
  const std::size_t bare = stays.size() - due - others;
  const auto bare_done = std::ranges::count_if(
      stays, [](const Stay& stay) { return stay.number == 0 && stay.done > 0; });
  std::string bare_text = "writes succeeded in " +
                          some_of(static_cast<std::size_t>(bare_done), bare) + " bare majorities";
  if (seen.empty()) return bare_text;
  std::string numbers;
  for (const std::int64_t number : seen)
    numbers += (numbers.empty() ? "" : ", ") + std::to_string(number);
  std::string text = std::to_string(seen.size()) + " of the " +
                     std::to_string(std::ranges::max(stays, {}, &Stay::of).of) +
                     " partial networks were seen: " + numbers;
  if (due > 0)
    text += "; writes succeeded in " + some_of(due_done, due) + " with a connected majority";
  if (others > 0)
    text += (due > 0 ? ", and in " : "; writes succeeded in ") + some_of(others_done, others) +
            " without one, where they need not";
  return bare == 0 ? text : text + "; " + bare_text;
}

// A change that the scenario held in force throughout the stall. If its heal then fails, that is no
// cause of the stall.
bool is_held_through(const FaultRecord& change, const FaultRecord& network) {
  return !round_of(network).empty() && round_of(change) == round_of(network) &&
         effects_of(change).changes_membership && change.verified &&
         change.until.event == "healed" && change.healing >= network.healing;
}

class ConnectivityScan final : public DutyScan {
 public:
  explicit ConnectivityScan(const RunEvidence& run) : DutyScan(run), stays_(stays_of(run)) {
    for (const Stay& stay : stays_) sweep_.add(stay.fault->applied, stay.fault->healing);
  }

  // A change counts where it was asked for and acknowledged while the network was in force.
  void see(const ClientEvent& event) override {
    if (!event.changes || stays_.empty()) return;
    DutyScan::see(event);
    if (event.op.kind != Kind::ok) return;
    for (const std::size_t i : sweep_.at(event.op.time))
      if (event.invocation.time >= stays_[i].fault->applied) ++stays_[i].done;
  }

  std::optional<Observation> observe(const History& outline) override {
    if (stays_.empty()) return std::nullopt;
    if (auto missed = DutyScan::observe(outline)) return missed;
    for (const Stay& stay : stays_)
      if (const FaultRecord& it = *stay.fault; is_stuck_beside_another_fault(stay))
        return observation_of(undecided_finding(
            {"stall-beside-another-fault",
             "a bare majority had an outage while another fault was active"},
            "No write succeeded for " + format_duration(it.healing - it.applied) + " in " + it.id));
    return Observation{.summary = coverage(stays_)};
  }

 private:
  // No scenario means to disturb its own bare majority.
  bool is_stuck_beside_another_fault(const Stay& stay) const {
    const FaultRecord& it = *stay.fault;
    if (stay.number != 0 || stay.done > 0 || round_of(it).empty() ||
        it.healing - it.applied < bare_majority_limit)
      return false;
    const Nanos middle = it.applied + (it.healing - it.applied) / 2;
    return duties_between(run_, middle, middle).front().network != &it;
  }

  std::optional<OracleFinding> finding_for(const Stall& missed) const override {
    const FaultRecord* network = missed.duty.network;
    if ((missed.scope != Stall::Scope::cluster && missed.scope != Stall::Scope::group) ||
        network == nullptr)
      return std::nullopt;
    // The fault waits a second longer than the limit, and a write in that time is enough.
    if (missed.served_again <= network->healing &&
        missed.length() < missed.limit + std::chrono::seconds(1))
      return std::nullopt;
    const std::int64_t number = number_in(network->hit, "network");
    const Nanos from = missed.duty.from;
    // A bare majority cannot do without any of its members.
    OracleFinding finding{
        number == 0 ? OracleFinding::Kind::missed_service : OracleFinding::Kind::outage,
        "no-progress",
        no_write_of(missed) + " for " + format_duration(missed.length()) + " from " +
            format_duration(from) + " on, in " +
            (number == 0 ? "a bare majority" : "partial network " + std::to_string(number)) + " (" +
            network->id + "), though no fault kept " +
            names_listed(names_in(run_, missed.duty.majority)) +
            ", a majority, from running and reaching each other" + demand_of_majority(missed),
        {.last_good = from, .first_symptom = from + missed.limit}};
    for (const FaultRecord& it : run_.faults)
      if (is_held_through(it, *network)) finding.counted_faults.push_back(it.id);
    return finding;
  }

  std::vector<Stay> stays_;
  IntervalSweep sweep_;
};

struct ConnectivityOracle final : ScanningOracle {
  static constexpr std::string_view name = "connectivity";
  static constexpr std::string_view summary =
      "writes succeed under each pattern of cut links that leaves a majority fully connected";
  static constexpr int rank = 2;

  std::unique_ptr<OracleScan> scan(const RunEvidence& run) const override {
    return std::make_unique<ConnectivityScan>(run);
  }
  Needs needs() const override { return Needs::evidence_and_outcomes; }
  std::string_view part_of() const override { return "progress"; }
  std::string_view headline(const Verdict& /*invalid*/) const override {
    return "MAKES NO PROGRESS";
  }
  const char* claim() const override { return claim_name::progress; }
};

const Register<Oracle, ConnectivityOracle> connectivity_oracle_registered;

}  // namespace
}  // namespace clew
