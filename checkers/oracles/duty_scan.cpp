#include "checkers/oracles/duty_scan.h"

#include <algorithm>
#include <utility>

#include "checkers/oracles/excuses.h"
#include "checkers/oracles/ledger.h"
#include "checkers/oracles/overload.h"
#include "checkers/oracles/stall_limit.h"

namespace clew {
namespace {

// A run that was merely killed, as at the end of a search, still proves its stalls.
bool lost_environment(const RunEvidence& run) {
  return run.was_aborted && std::ranges::count(run.records.all<Incident>(),
                                               Incident::Kind::failed_fault, &Incident::kind) > 0;
}

}  // namespace

std::optional<Verdict> DutyScan::verdict(const History& /*outline*/) {
  std::vector<Stall> stalls = tracker_.take_ended();
  std::ranges::move(tracker_.open(), std::back_inserter(stalls));
  std::vector<std::pair<Charge, const Stall*>> charges;
  for (const Stall& stall : stalls)
    if (auto charge = stall.is_missed_duty() ? charge_for(stall) : std::nullopt)
      charges.emplace_back(*std::move(charge), &stall);
  std::ranges::stable_partition(charges, [](const auto& it) { return it.first.is_lasting; });

  std::optional<Verdict> gravest;
  for (auto& [charge, stall] : charges) {
    if (charge.excuse.empty() && was_overloaded(stall->duty.from, stall->duty.to, run_.cpu_waits))
      charge.excuse = {
          "no-progress,-but-this-machine-was-overloaded;-try-again-with-less-beside-it",
          "no progress, but this machine was overloaded; try again with less beside it"};
    if (charge.excuse.empty() && lost_environment(run_))
      charge.excuse = {"silence", "a stall in a run that lost a machine or a disk"};
    const Incident incident{Incident::Kind::missed_duty, stall->duty.from + stall->limit,
                            stall->node};
    Ruling ruling = rule_on(with_origin(incident, run_, stall->limit + notable_stall), {});
    if (!charge.excuse.empty()) ruling = {.outcome = Outcome::unknown, .cause = charge.excuse};
    if (gravest && gravest->outcome >= ruling.outcome) continue;
    gravest = {.outcome = ruling.outcome,
               .cause = ruling.cause,
               .reason = charge.sentence,
               .anomaly = ruling.outcome == Outcome::invalid ? charge.anomaly : "",
               .onset = charge.onset};
  }
  return gravest;
}

std::string DutyScan::demand_of_majority(const Stall& missed) const {
  const Duty& duty = missed.duty;
  const bool has_lists = duty.quorums.size() > 1;
  const NodeSet others = node_set(run_, run_.nodes) & ~duty.majority;
  return "; demanded: a write within " + format_duration(missed.limit) + ", since " +
         (duty.faults.empty()              ? "no fault was active"
          : !roster_of(run_).roles.empty() ? "they have the quorum of each role"
          : has_lists ? "they are a majority of the voters that the system listed: " +
                            names_listed(names_in(run_, duty.quorums.back().voters))
                      : "each node counts as a voter") +
         (others.none() ? "" : "; nothing was demanded of " + names_listed(names_in(run_, others)));
}

Cause DutyScan::excuse_for_part(const Stall& missed) const {
  const std::vector<FaultRecord> earlier = faults_until(missed.duty.to);
  const Cause excuse = excuse_for_data(earlier);
  return excuse.empty() ? excuse_for_silence(run_.faults, voting_nodes(run_), missed.duty.from)
                        : excuse;
}

std::vector<FaultRecord> DutyScan::faults_until(Nanos time) const {
  std::vector<FaultRecord> earlier = run_.faults;
  std::erase_if(earlier, [&](const FaultRecord& it) {
    return std::min({it.due, it.applied, it.healed}) >= time;
  });
  return earlier;
}

}  // namespace clew
