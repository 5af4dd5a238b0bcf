#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <string_view>
#include <utility>

#include "harness/clock.h"

// The odds of generated rounds; tests/bench/search_speed.py measures them. Times are in elections:
// from the loss of a leader to the next write.
namespace clew::rounds::tuning {

inline constexpr Nanos shortest_election = std::chrono::milliseconds(200);

// ---- Runs

inline constexpr const char* megabytes = "8";  // Of large data.
inline constexpr int most_awaited_acks = 3;  // Scenarios are written for a hundred times that load.

// ---- Faults

inline constexpr int fewest_kinds = 3, most_kinds = 6;  // In one run.
inline constexpr double steps_of_a_kind = 4;            // That such a run has.
inline constexpr double vain_step = 0.5;  // What a step counts that did not take effect.

// ---- Rounds

// Of the time. The kinds that change leaders and the scenarios have the most forms.
inline constexpr std::array<std::pair<std::string_view, double>, 8> round_shares{
    {{"scenario", 6},
     {"succession", 4},
     {"handovers", 2},
     {"crashes", 2},
     {"catch-up", 2},
     {"walk", 1},
     {"administration", 1},
     {"chain", 1}}};
// In the time that simulating one election takes.
inline constexpr double cost_of_start = 2, cost_of_costly_start = 10, cost_of_flood = 8;
inline constexpr int compared_rounds = 3;        // The one with the rarest faults is played.
inline constexpr double scenario_of_a_rule = 8;  // These have their turns first.
inline constexpr int longest_round = 4;          // In leaders, crashes or faults of a chain.
inline constexpr double shortest_moment = 0.003, longest_moment = 0.25;
inline constexpr double shortest_fault = 0.02, longest_fault = 2;
// Of a fault before the one that deposes the leader. A shorter one would catch no request, and a
// longer one would depose by itself.
inline constexpr double shortest_lead = 0.06, longest_lead = 0.6;

// ---- The sweep

// Of the time. Tier 1 can be finished, tier 2 has the usual faults, and tier 3 the rest.
inline constexpr std::array<double, 3> tier_shares{6, 2, 1};
inline constexpr double file_step_share = 1.5;   // Part of tier 1.
inline constexpr std::size_t basic_lines = 5;    // The log lines of one operation in tier 1.
inline constexpr std::size_t most_moments = 80;  // Of one operation.
inline constexpr double late_moment = 1;         // How much longer than observed a strike waits.
// The weight of a cell's minor goals. Those of its moment and its operation are 1.
inline constexpr double new_detail = 0.25;
inline constexpr std::size_t compared_cells = 256;  // For each round, drawn from the open ones.

// ---- Stalls in the code of Go servers

// With more places at once, the stalls would starve each other of requests.
inline constexpr std::uint64_t hot_slices = 6, rare_slices = 4;
// Not in elections: a stall only has to let a few requests overtake, and short ones are many.
inline constexpr auto contended_round = std::chrono::seconds(1);
inline constexpr std::array hot_stalls{"10ms", "10ms", "10ms", "30ms", "100ms"};
inline constexpr double rare_after = 0.4, longest_rare_stall = 3;

}  // namespace clew::rounds::tuning
