// A steered run goes on past a node that is stuck or dead. It restarts or replaces it, as an
// operator would, once the finding is certain.

#include "checkers/oracles/stall_limit.h"
#include "harness/clock.h"
#include "harness/roles.h"
#include "harness/run/kept_data.h"
#include "harness/run/steering.h"
#include "harness/util/polling.h"
#include "harness/util/text.h"
#include "nemesis/schedule/plan.h"

namespace clew {

// A replay has these rounds in its schedule.
void Steering::restore_nodes(const std::stop_token& stop) {
  std::set<std::string> broken = findings_.crashes.dead_nodes();
  const std::set<std::string> stuck = std::exchange(stuck_nodes_, {});
  broken.insert(stuck.begin(), stuck.end());
  const bool may_restart = !contains(system_.facts().lacks, "persistence");
  const bool may_replace = checks_recovery_ && can_spare(system_.facts().roles, cluster_,
                                                         {broken.begin(), broken.end()});
  for (const std::string& node : broken) {
    if (abandoned_nodes_.contains(node) || stop.stop_requested()) continue;
    keep_data_of(run_, cluster_.node(node));
    const char* outcome = "could not be restored";
    if (stuck.contains(node) && may_restart && serves_after("kill", node, stop)) {
      outcome = "was restarted";
    } else if (may_replace && serves_after("wipe", node, stop)) {
      outcome = "was replaced";
    } else {
      abandoned_nodes_.insert(node);
    }
    run_.warn(node + (stuck.contains(node) ? " was stuck, and " : " kept crashing, and ") +
              outcome + " at " + format_duration(run_.now()) + "; its data is in nodes/" + node +
              "/data-at-violation");
  }
}

bool Steering::serves_after(const std::string& fault, const std::string& node,
                            const std::stop_token& stop) {
  const Nanos start = next_millisecond();
  FaultRecord step{
      .id = std::string(restore_round) + "#" + std::to_string(++restores_) + "/" + fault,
      .fault = fault,
      .target = node,
      .planned = start,
      .planned_heal = start + status_interval};
  // If it leads, the others need the time to elect one that can replace it.
  if (fault == "kill") {
    constexpr int writes = 3;
    step.planned_heal = start + notable_stall;
    step.until = {.event = "ack", .match = "change", .node = "not-hit:" + step.id, .count = writes};
  }
  if (!why_impossible(step, cluster_, system_).empty()) return false;
  const std::vector<FaultRecord> played = play({step}, stop);
  if (stop.stop_requested()) return false;
  need_all_members(played);
  const Nanos healed = run_.now(), end = healed + notable_stall + system_.facts().slowest_start;
  const auto is_silent = [&] { return contains(feedback_.service.silent_since(healed), node); };
  while (is_silent() && run_.now() < end && sleep_for(routine(status_interval), stop)) {}
  make_up_for(run_.now() - start);
  return played.front().error.empty() && !is_silent();
}

// At most twice as long, so that the run still ends.
void Steering::make_up_for(Nanos lost) {
  if (run_.now() - lost < time_limit())
    extra_time_ = std::min(extra_time_.load() + lost, spec_.time_limit);
}

}  // namespace clew
