#include "harness/checks/transfers/probe.h"

#include "harness/checks/member_agreement.h"
#include "harness/error.h"
#include "harness/roles.h"
#include "harness/secrets/redact.h"
#include "nemesis/election.h"
#include "nemesis/leader_agreement.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

constexpr std::size_t most_transfers = 40;
// A new leader first has to learn where its followers' logs end.
constexpr Nanos transfer_pause = std::chrono::milliseconds(30);

// "" if `target` took over, whatever the response was.
std::string try_transfer(const Arena& arena, const Node& leader, const Node& target, Nanos timeout,
                         const std::stop_token& stop) {
  const Deadline deadline = Clock::now() + timeout;
  const std::string response = transfer_leadership(arena, leader, target, deadline);
  while (!claims_to_lead(arena, target, Clock::now() + timeout))
    if (Clock::now() >= deadline || !sleep_for(transfer_pause, stop))
      return target.name + " did not lead within " + format_duration(timeout) +
             (response.empty() ? "" : " (" + response + ")");
  return {};
}

std::optional<Node> undisputed_leader(const Arena& arena, Nanos timeout,
                                      const std::stop_token& stop) try {
  if (!await_same_leader(arena.cluster, dynamic_cast<HasPrimary&>(arena.system), timeout,
                         Clock::now() + timeout, stop))
    return std::nullopt;
  return find_leader(arena, Clock::now() + timeout);
} catch (const HarnessError&) { return std::nullopt; }

}  // namespace

std::vector<TransferAttempt> try_transfers(const Arena& arena, Nanos timeout,
                                           const std::function<Nanos()>& now,
                                           const std::stop_token& stop) {
  const auto nodes = store_nodes(arena.system, arena.cluster);
  std::vector<TransferAttempt> attempts;
  std::size_t next = 0;
  while (attempts.size() < most_transfers && outcome_of_transfers(attempts) == Outcome::unknown &&
         sleep_for(transfer_pause, stop)) {
    const std::optional<Node> leader = undisputed_leader(arena, timeout, stop);
    if (!leader) {
      if (!attempts.empty() && attempts.back().error.empty())
        attempts.back().error =
            "the nodes then agreed on no leader within " + format_duration(timeout);
      break;
    }
    if (nodes[next % nodes.size()].id == leader->id) ++next;
    const Node& target = nodes[next++ % nodes.size()];
    TransferAttempt attempt{.begin = now(), .leader = leader->name, .target = target.name};
    attempt.error = try_transfer(arena, *leader, target, timeout, stop);
    attempt.end = now();
    attempts.push_back(std::move(attempt));
  }
  return attempts;
}

void TransferProbe::examine() try {
  const LiveRun::Setting& it = run_.setting;
  const std::optional<Calibration> calibration = run_.calibration();
  if (store_nodes(it.system, it.cluster).size() < 2 || !it.system.facts().promises_transfers)
    return;
  if (has_groups(it.system))
    return run_.not_tested({"the check of leadership transfers", "the system has several groups"});
  if (!calibration || !must_agree_on_members(run_))
    return run_.not_tested({"the check of leadership transfers",
                            calibration
                                ? "a fault may have left the members in doubt"
                                : "it needs the election time that a default run measures"});
  run_.announce("transferring the leadership");
  const Nanos timeout = std::max<Nanos>(std::chrono::seconds(2), 4 * calibration->election);
  auto attempts =
      try_transfers({.cluster = it.cluster, .system = it.system}, timeout, run_.clock(), it.stop);
  if (it.stop.stop_requested()) return;
  for (TransferAttempt& attempt : attempts) {
    attempt.error = redacted(attempt.error);
    run_.record(transfer_journal, attempt);
  }
  if (outcome_of_transfers(attempts) == Outcome::unknown)
    run_.report(Incident::Kind::skipped_check,
                "the check of leadership transfers ended without a result after " +
                    std::to_string(attempts.size()) + " attempts");
} catch (const EnvironmentError& e) {
  run_.report(Incident::Kind::failed_check,
              std::string("leadership transfers were not checked: ") + e.what());
}

}  // namespace clew
