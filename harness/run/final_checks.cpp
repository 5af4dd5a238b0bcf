#include "harness/run/final_checks.h"

#include <algorithm>

#include "checkers/oracles/transfers.h"
#include "harness/error.h"
#include "harness/run/member_agreement.h"
#include "harness/run/transfer_check.h"
#include "harness/secrets/redact.h"

namespace clew {
namespace {

constexpr auto member_list_limit = std::chrono::seconds(20);

}  // namespace

void FinalChecks::run() const {
  const bool must_agree = must_agree_on_members(conductor.records(), cluster.nodes().size());
  if (must_agree) compare_member_lists();
  compare_replicas();
  // Last, as a new leader could cure what the other checks look for.
  if (must_agree) check_transfers();
}

void FinalChecks::compare_member_lists() const try {
  FinalMemberLists seen{.from = now()};
  seen.lists = await_equal_member_lists(cluster, system, std::chrono::seconds(2),
                                        Clock::now() + member_list_limit, stop);
  seen.to = now();
  if (!stop.stop_requested()) write_member_lists(folder, seen);
} catch (const EnvironmentError& e) {
  warnings.push_back(std::string("the member lists were not compared: ") + e.what());
}

void FinalChecks::compare_replicas() const {
  if (stop.stop_requested() || !replicas.examines()) return;
  phases.begin(RunPhase::comparison, now());
  observer.phase("comparing the members");
  for (std::string& problem : replicas.examine_at_end(recovers, stop))
    warnings.push_back(std::move(problem));
}

void FinalChecks::check_transfers() const try {
  if (!calibration || cluster.nodes().size() < 2 || !system.facts().promises_transfers) return;
  observer.phase("transferring the leadership");
  const Nanos timeout = std::max<Nanos>(std::chrono::seconds(2), 4 * calibration->election);
  auto attempts = try_transfers({.cluster = cluster, .system = system}, timeout, now, stop);
  for (TransferAttempt& attempt : attempts) attempt.error = redacted(attempt.error);
  if (stop.stop_requested()) return;
  write_transfers(folder, attempts);
  if (outcome_of_transfers(attempts) == Outcome::unknown)
    warnings.push_back("the check of leadership transfers ended without a result after " +
                       std::to_string(attempts.size()) + " attempts");
} catch (const EnvironmentError& e) {
  warnings.push_back(std::string("leadership transfers were not checked: ") + e.what());
}

}  // namespace clew
