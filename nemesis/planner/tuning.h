#pragma once

#include <array>
#include <chrono>
#include <string_view>

// Every constant of the planner.
namespace clew::planning {

using namespace std::chrono_literals;

// ---- What coverage is worth. The unit is a scenario that has not run yet. ----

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
inline constexpr double decay = 8;
// A round counts this much if it missed a step or its situation, or may have lost a race. The
// second try of a core rule then follows the other rules.
inline constexpr double doubtful_round = 0.45;
// Scores vary by up to this factor, so that seeds leave out different scenarios.
inline constexpr double noise = 2;
// A run that has time for less than this share of its scenarios would play the same ones under
// every seed. So it draws some of its rounds by lot.
inline constexpr double scarce_time = 0.4;
inline constexpr int rounds_in_a_lot = 2;
// A node that stalls this long may have been cured by chance, so the round does not count, once.
inline constexpr auto notable_stall = 500ms;

// After so many rounds have waited in vain for an event that never came, no other waits for it.
inline constexpr int vain_waits = 3;

// ---- What a round costs before it has been measured ----

inline constexpr auto pause = 500ms;           // Until the cluster has settled after it.
inline constexpr auto ordinary_round = 2s;     // Of faults outside scenarios.
inline constexpr auto usual_election = 600ms;  // The times in the files fit up to this.
// No round starts closer to the end, as it would be healed before it strikes.
inline constexpr auto shortest_round = 1200ms;

// ---- How a scenario adapts ----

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

}  // namespace clew::planning
