#pragma once

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "nemesis/rounds/source.h"
#include "nemesis/schedule/named_rounds.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/scenarios.h"
#include "nemesis/schedule/schedule_file.h"

namespace clew::testing {

inline rounds::AvailableFaults all_faults() {
  rounds::AvailableFaults available{
      .nodes = {"n1", "n2", "n3"}, .has_leader = true, .may_pause_clients = true};
  for (const FaultSpec& spec : parse_nemesis(
           "partition,hold,pause,kill,power-loss,connection,stall,packet,membership,write-pause")) {
    auto& kinds = available.faults.emplace_back();
    for (const std::string& kind : make_fault({.fault = spec.fault})->drawn_kinds())
      kinds.push_back({.fault = spec.fault, .kind = kind});
    if (kinds.empty()) kinds.push_back(spec);
  }
  available.deposing = parse_nemesis("partition,pause,kill");
  available.delaying = parse_nemesis("hold,partition,overtake");
  available.faults.push_back(parse_nemesis("compact"));
  available.helpers =
      parse_nemesis("ask,client-pause,elect,flood,large-values,quorum:election,write-pause");
  available.keeps_writes = available.restart_shortens_log = true;
  available.crashing = parse_nemesis("kill,power-loss");
  available.failing = parse_nemesis("disk:write-error");
  available.replacing = parse_nemesis("membership:replace");
  available.upkeep = parse_nemesis("compact,defragment");
  available.slowing = parse_nemesis("cpu,stall,hold");
  available.loads = parse_nemesis("flood,large-values");
  available.has_large_values = available.may_delete = available.batches_requests = true;
  available.fewest_voters = 1;
  available.scenarios = scenario_names();
  return available;
}

// The next round of a steered run, at its time.
inline rounds::Round draw_at(rounds::Source& source, Nanos start, Nanos end, Rng& rng) {
  static const rounds::AvailableFaults available = all_faults();
  rounds::Draft draft{.available = available,
                      .election = std::chrono::minutes(1),
                      .rng = rng,
                      .start = start,
                      .end = end};
  source.draw(draft);
  move_round(draft.steps, start);
  return draft.steps;
}

// Reading checks targets, events and ids.
inline void expect_playable(const std::vector<FaultRecord>& schedule,
                            const rounds::AvailableFaults& available) {
  if (schedule.empty()) return;
  const std::string text = schedule_to_toml(schedule);
  EXPECT_NO_THROW(parse_schedule(text, "drawn", available.nodes)) << text;
}

}  // namespace clew::testing
