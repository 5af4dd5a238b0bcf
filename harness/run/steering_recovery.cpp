// Between two rounds, a steered run waits for the cluster to recover, and checks that it has.

#include <algorithm>

#include "checkers/oracles/stall_limit.h"
#include "harness/capabilities/groups.h"
#include "harness/capabilities/voters.h"
#include "harness/run/manual_recovery.h"
#include "harness/run/steering.h"
#include "harness/store/run_journals.h"
#include "harness/util/nearest.h"
#include "harness/util/polling.h"
#include "nemesis/leader_agreement.h"
#include "nemesis/progress_wait.h"
#include "nemesis/schedule/recovery_check.h"

namespace clew {
namespace {

// A node that is still starting does not respond, and must not hold up the run.
constexpr Nanos survey_timeout = std::chrono::milliseconds(80);
constexpr Nanos harmless_check = std::chrono::milliseconds(200);
constexpr Nanos short_quiet = std::chrono::milliseconds(50);
constexpr Nanos quick_start = std::chrono::milliseconds(400);
constexpr Nanos voters_poll = std::chrono::milliseconds(500);
constexpr int pause_in_percent = 4;  // Of --nemesis-interval, between rounds.
constexpr Nanos longest_leader_dispute = std::chrono::milliseconds(1500);

}  // namespace

void Steering::adapt_to(const Calibration& calibration, bool may_check_recovery) {
  checks_recovery_ = may_check_recovery;
  faults_.allow_for(std::max(calibration.election, calibration.restart));
  // Then await_service() waits for each node that has started.
  if (checks_recovery_) calm_.limit_straggler_wait(std::max(quick_start, 3 * calibration.restart));
}

// With --fail-fast, a stall that has had its time ends the load.
bool Steering::goes_on(const std::stop_token& stop) {
  const Nanos silence =
      run_.now() - std::max(feedback_.service.last_acknowledgement(), faults_.last_heal());
  if (spec_.fail_fast && !spec_.waivers.may_waive_stall() &&
      (!stuck_nodes_.empty() || (run_.groups() != nullptr && run_.groups()->has_lost_a_group()) ||
       silence > feedback_.service.longest_outage()))
    ends_load_ = true;
  return !ends_load_ && !stop.stop_requested() && !faults_.frozen().stop_requested();
}

// The next fault might cure a cluster that is stuck. False after a stop or a freeze.
bool Steering::await_next_write(const std::stop_token& stop) {
  Calm writes(faults_);
  writes.limit_straggler_wait({});
  with_operator(run_, [&] { writes.await("", {}, stop); });
  if (waits_.hold_back) waits_.hold_back(stop);
  return goes_on(stop);
}

// False after a stop or a freeze.
bool Steering::recover_from(const std::vector<FaultRecord>& round, const std::stop_token& stop) {
  if (!settle(round, stop) || !await_groups(stop)) return false;
  if (is_replay()) {  // Its schedule has the rounds that would follow here.
    stuck_nodes_.clear();
    after_round_(round, stop);
    return true;
  }
  record_recovery(round, stop);
  restore_nodes(stop);
  if (has_open_experiments()) await_voters(stop);
  check_recovery(round, stop);
  after_round_(round, stop);
  sleep_for(feedback_.load.end_recovery(), stop);
  if (waits_.hold_back) waits_.hold_back(stop);
  return true;
}

// Of the rounds that look, and so of each round of a sweep.
void Steering::record_recovery(const std::vector<FaultRecord>& round, const std::stop_token& stop) {
  if (spec_.in_rounds && std::ranges::any_of(round, &FaultRecord::looks_first)) {
    // Also for a node that is still starting, whose links the recovery check would cut.
    if (stuck_nodes_.empty()) with_operator(run_, [&] { faults_.look(stop); });
    if (stuck_nodes_.empty() && !stop.stop_requested())
      run_.record(
          moment_journal,
          {.round = round_of(round.front()), .time = run_.now(), .event = Moment::recovered});
  }
  record_moments();
}

bool Steering::checks_after(const std::vector<FaultRecord>& round) const {
  return checks_recovery_ && !has_stalled_ &&
         (spec_.in_rounds ? is_round_sampled_ : needs_recovery_check(round));
}

// The pause after a round. False after a stop or a freeze.
bool Steering::settle(const std::vector<FaultRecord>& round, const std::stop_token& stop) {
  const Nanos end = run_.now(), pause = spec_.nemesis_interval * pause_in_percent / 100;
  if (!checks_recovery_) return await_calm(pause, stop);
  // The wait for each node proves progress itself, and counts as part of the pause.
  if (!checks_after(round))
    return await_calm(pause - harmless_check, stop, short_quiet) && await_service(end, stop);
  feedback_.load.begin_recovery(end);
  if (!await_calm(pause - harmless_check, stop, {}) || !await_service(end, stop)) return false;
  // A node that its leader ignores may have served by redirecting to the previous one.
  return follow_one_leader(stop) || await_service(run_.now(), stop);
}

bool Steering::await_calm(Nanos pause, const std::stop_token& stop, Nanos quiet) {
  if (faults_.sleep_until(faults_.last_heal() + pause, stop))
    with_operator(run_, [&] { calm_.await("", quiet, stop); });
  calm_.excuse_stragglers();
  return goes_on(stop);
}

bool Steering::may_stall(const std::string& node) const {
  const OracleFinding stall{.kind = OracleFinding::Kind::node_stall,
                            .onset = {.first_symptom = never, .node = node}};
  return !run_.ruling_on(stall).rule.empty();
}

// The next restart or election would cure a node that is deadlocked or ignores its leader. So it is
// left alone until it serves, or fails the rejoin check.
bool Steering::await_service(Nanos since, const std::stop_token& stop) {
  auto& primary = dynamic_cast<HasPrimary&>(system_);
  for (const std::string& name : feedback_.service.silent_since(since)) {
    const Node& node = cluster_.node(name);
    if (feedback_.service.is_starting(name, run_.now()) &&
        !primary.leadership(cluster_, node, Clock::now() + survey_timeout))
      continue;
    if (abandoned_nodes_.contains(name) || stuck_nodes_.contains(name) || may_stall(name)) continue;
    const Nanos begin = run_.now();
    awaits_node_ = true;
    feedback_.load.await_node(name, begin + notable_stall);
    if (is_stuck(node, since, stop)) {
      stuck_nodes_.insert(name);
      make_up_for(run_.now() - begin);
      // Whatever the oracles make of it, restoring the node must not lead to a pass.
      run_.report(Incident::Kind::silence,
                  name + " did not serve for " + format_duration(run_.now() - since) + " from " +
                      format_duration(since) + " on",
                  name);
      findings_.on_stall();
    }
    feedback_.load.await_node("", never);
    awaits_node_ = false;
  }
  return goes_on(stop);
}

// Waits until that is decided. A node is not to blame while the whole cluster is down.
bool Steering::is_stuck(const Node& node, Nanos since, const std::stop_token& stop) {
  constexpr Nanos margin = std::chrono::seconds(5);
  const Nanos begin = run_.now();
  Nanos writing_since = stuck_nodes_.empty() ? begin : since;
  while (contains(feedback_.service.silent_since(since), node.name) &&
         cluster_.status(node).life != Life::gone) {
    const Nanos now = run_.now();
    if (now - feedback_.service.last_acknowledgement() > stall_limit / 2) writing_since = now;
    if (now > writing_since + stall_limit + margin && !feedback_.service.awaits_service(since, now))
      return true;
    if (!sleep_for(poll_pause(status_interval, now - begin), stop) || !goes_on(stop)) break;
  }
  return false;
}

// The next fault might cure a group that is stuck. False after a stop or a freeze.
bool Steering::await_groups(const std::stop_token& stop) {
  Groups* groups = run_.groups();
  if (groups == nullptr) return true;
  const Nanos begin = run_.now();
  awaits_node_ = true;
  with_operator(run_, [&] {
    while (groups->owe_service() && goes_on(stop))
      sleep_for(poll_pause(status_interval, run_.now() - begin), stop);
  });
  awaits_node_ = false;
  return goes_on(stop);
}

// In some systems followers never name their leader, so it gives up after a few times.
bool Steering::follow_one_leader(const std::stop_token& stop) {
  if (leader_disputes_ >= 2 || run_.groups() != nullptr) return true;
  const bool agree = await_same_leader(cluster_, dynamic_cast<HasPrimary&>(system_), survey_timeout,
                                       Clock::now() + longest_leader_dispute, stop);
  leader_disputes_ = agree ? 0 : leader_disputes_ + 1;
  return agree;
}

// A system may take the vote from a node that was away, and give it back only after a quiet while.
// Until then, an experiment's minority may be all that it can spare.
void Steering::await_voters(const std::stop_token& stop) {
  auto* listing = dynamic_cast<ListsVoters*>(&system_);
  if (listing == nullptr) return;
  const auto lacks_voters = [&](const Node& via) {
    const auto listed = listing->voters(cluster_, via, Clock::now() + voters_poll);
    return listed && listed->size() < cluster_.nodes().size();
  };
  const Nanos begin = run_.now();
  while (!gave_up_on_voters_ && std::ranges::any_of(cluster_.nodes(), lacks_voters) &&
         sleep_for(voters_poll, stop))
    gave_up_on_voters_ = run_.now() > begin + progress_limit;
}

void Steering::check_recovery(const std::vector<FaultRecord>& round, const std::stop_token& stop) {
  if (!checks_after(round)) return;
  ++recovery_checks_;
  for (const bool is_second : {false, true}) {
    const Nanos start = next_millisecond();
    FaultRecord check = recovery_check(recovery_checks_, is_second, start);
    if (run_.groups() != nullptr) check.group = run_.groups()->aim();
    check = play({check}, stop).front();
    has_stalled_ = run_.now() >= start + ProgressWait::in_bare_majority;
    // The nodes that were left out for so long have begun an election.
    if (run_.now() > start + harmless_check && !await_calm({}, stop)) return;
    if (check.applied == never || has_stalled_ || stop.stop_requested()) return;
  }
}

}  // namespace clew
