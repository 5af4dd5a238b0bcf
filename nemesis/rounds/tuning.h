#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <string_view>
#include <utility>

#include "harness/clock.h"

// The odds of rounds; tests/bench/search_speed.py measures them. Times without a unit are in
// elections: from the loss of a leader to the next write.
namespace clew::rounds::tuning {

using namespace std::chrono_literals;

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
inline constexpr int compared_rounds = 3;  // The one with the rarest faults is played.
inline constexpr int longest_round = 4;    // In leaders, crashes or faults of a chain.
inline constexpr double shortest_moment = 0.003, longest_moment = 0.25;
inline constexpr double shortest_fault = 0.02, longest_fault = 2;
// Of a fault before the one that deposes the leader. A shorter one would catch no request, and a
// longer one would depose by itself.
inline constexpr double shortest_lead = 0.06, longest_lead = 0.6;

// ---- What a scenario is worth. The unit is one that has not run yet.

inline constexpr double new_fault = 1;        // The report lists each missing one as a gap.
inline constexpr double new_situation = 2;    // Likewise, and bugs cluster in these.
inline constexpr double rule = 20;            // Even a long scenario for a rule precedes the rest.
inline constexpr double core_rule = 120;      // A slow system has time for these, and little else.
inline constexpr double election_rule = 240;  // All other safety rests on one leader in a term.
inline constexpr double early_rule = 1000;    // Later, leases expire, and the log is never idle.
inline constexpr auto early_time = 8s;        // Until then.

// What a consensus system must get right. A scenario names one with `tests`.
struct ProtocolRule {
  std::string_view name;
  double worth;
  std::string_view text;
};
inline constexpr auto rules = std::to_array<ProtocolRule>({
    {"one-vote", election_rule, "a node votes once in a term"},
    {"durable-votes", election_rule, "a vote survives a crash"},
    {"current-votes", rule, "only the votes of this election count"},
    {"complete-leader", core_rule, "only a node with every committed entry is elected"},
    {"commit-own-term", core_rule, "a leader counts replicas only for entries of its own term"},
    {"durable-acks", core_rule, "an acknowledged entry is on disk"},
    {"deposed-reads", core_rule, "a deposed leader serves no read"},
    {"minority-reads", rule, "a minority confirms no read"},
    {"stale-responses", core_rule, "an old response confirms nothing"},
    {"stale-appends", rule, "a deposed leader's messages change nothing"},
    {"log-matching", rule, "a follower keeps the entries of the newer leader"},
    {"follower-reads", rule, "a follower that is behind serves no stale read"},
    {"new-leader-reads", rule, "a new leader learns what is committed before it serves reads"},
    {"exactly-once", rule, "a request that is sent again is applied once"},
    {"safe-transfer", rule, "a leadership transfer waits for the log"},
    {"one-change", rule, "members change one at a time, and by a majority"},
    {"snapshot-state", core_rule, "an installed snapshot replaces all state"},
    {"atomic-install", rule, "a crash leaves no half of an installed snapshot"},
    {"failed-snapshots", rule, "the log outlives a snapshot that failed"},
    {"recovered-state", rule, "a restart needs no write to restore the state"},
    {"fsync-errors", rule, "nothing is acknowledged after a failed fsync"},
    {"fsync-retries", rule, "a failed fsync is not retried and trusted"},
    {"write-errors", rule, "nothing is acknowledged after a failed write"},
    {"partial-networks", rule, "a connected majority makes progress"},
    {"abandoned-transfer", rule, "a leader gives up a transfer that cannot succeed"},
    {"idle-catch-up", early_rule, "a follower catches up without new writes"},
});

// After n rounds a goal keeps (1 + n)^-decay of its worth. One round leaves an election rule about
// as much as a new scenario has; and in a long run, all scenarios get similar shares.
// A search has the time to play all in turn.
inline constexpr double decay_in_test = 8;
// A round counts this much if it missed a step or its situation, or may have lost a race. The
// second try of a core rule then follows the other rules.
inline constexpr double doubtful_round = 0.45;
// Scores vary by up to this factor, so that seeds leave out different scenarios.
inline constexpr double noise_in_test = 2, noise_in_search = 4;
// A run that has time for less than this share of its scenarios would play the same ones under
// every seed, and so would a short search. So they draw some of their scenarios by lot.
inline constexpr double scarce_time = 0.4;
inline constexpr int rounds_in_a_lot = 2;
// A node that stalls this long may have been cured by chance, so the round does not count, once.
inline constexpr auto notable_stall = 500ms;

// After so many rounds have waited in vain for an event that never came, no other waits for it.
inline constexpr int vain_waits = 3;

// ---- What a round costs before it has been measured

inline constexpr auto pause = 500ms;           // Until the cluster has settled after it.
inline constexpr auto usual_election = 600ms;  // The times in the files fit up to this.
// No round starts closer to the end, as it would be healed before it strikes.
inline constexpr auto shortest_round = 1200ms;

// ---- How a scenario adapts

// Shorter times are about a round trip or a restart, longer ones about the election timeout.
inline constexpr auto shortest_scaled = 200ms;
inline constexpr auto tight_election = 200.0ms;  // What a `tight` scenario is written for.
inline constexpr auto blind_delay =
    100ms;  // A situation that cannot be observed follows a heal so soon.
// A node that needed no snapshot stays away this many times as long. More would fill the run.
inline constexpr int absence_step = 3, longest_absence = 6;
// The last step of a round is not worth the wait for a start that exceeds both of these.
inline constexpr int slow_start_in_restarts = 4;
inline constexpr auto quickest_slow_start = 900ms;
inline constexpr double torn_share = 0.75;  // Of power losses: kills already test the clean case.
inline constexpr double varied_share =
    0.5;  // Of repeats, for each variation: all mixes then occur.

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
