#pragma once

#include <array>
#include <cstdint>
#include <string_view>

// The odds of the search. Times are in elections: from the loss of a leader to the next write.
namespace clew::explore::tuning {

// ---- Runs

inline constexpr double election_error = 1.4;  // Timeouts are random, and one was measured.
inline constexpr double shortest_run = 10, longest_run = 22;  // A start costs as much as five.
inline constexpr double with_scenarios = 0.35;                // The other runs have random rounds.
// Five nodes cost twice as much as three, and few bugs need them.
inline constexpr double five_nodes = 0.25, five_nodes_for_scenarios = 0.55, four_nodes = 0.1;

// A slow network or disk widens every race, so a light load has requests in flight at a fault.
struct Slowness {
  const char* option;
  double chance, least, most;
};
inline constexpr std::array<Slowness, 2> slownesses{
    {{"latency", 0.75, 0.003, 0.025}, {"fsync-time", 0.4, 0.001, 0.006}}};

// Requests in each election. A run's cost is mostly that of its requests.
inline constexpr double lightest_load = 5, lightest_scenario_load = 15, heaviest_load = 40;
inline constexpr int most_awaited_acks = 5;  // Scenarios are written for a hundred times that load.
inline constexpr double least_burst_gap = 0.05, most_burst_gap = 0.5;
// An impatient client reaches a new leader soon, and a patient one gets late responses.
inline constexpr double least_timeout = 0.35, most_timeout = 6, patient_clients = 0.5;
inline constexpr double all_operations = 0.35;  // They take the load from the registers.
inline constexpr double large_values = 0.1;     // Each costs as much as hundreds of small ones.

// ---- The faults of a run

struct Weight {
  std::string_view fault;
  int weight;
};
// Consensus bugs are about late messages and crashes. Any other fault of `--nemesis all` has 1.
inline constexpr std::array<Weight, 15> weights{{{"partition", 6},
                                                 {"hold", 6},
                                                 {"pause", 5},
                                                 {"kill", 4},
                                                 {"power-loss", 5},
                                                 {"connection", 4},
                                                 {"stall", 3},
                                                 {"disk", 5},
                                                 {"compact", 2},
                                                 {"packet", 2},
                                                 {"membership", 3},
                                                 {"overtake", 4},
                                                 {"sever", 1},
                                                 {"shutdown", 1},
                                                 {"write-pause", 1}}};
// Few kinds of fault meet each other more often (Groce et al., Swarm Testing, ISSTA 2012).
inline constexpr int fewest_kinds = 2, most_kinds = 6;

// Parameters that Fault::draw() leaves at their defaults.
struct Variation {
  std::string_view fault, parameter, value;
  double chance;
};
inline constexpr std::array<Variation, 4> variations{{{"partition", "reset", "true", 0.3},
                                                      {"power-loss", "kept", "0.5", 0.4},
                                                      {"hold", "drip", "2ms", 0.3},
                                                      {"hold", "drip", "20ms", 0.5}}};

// ---- Random rounds

inline constexpr std::size_t chains = 2, successions = 4, turmoils = 1;  // Their odds.
inline constexpr double between_rounds = 0.5;
inline constexpr double some_clients_only = 0.25;
// Those that are listed twice are twice as likely.
inline constexpr std::array deposing{"partition", "partition", "hold",      "pause",
                                     "pause",     "kill",      "power-loss"};
inline constexpr std::array delaying{"hold",      "hold",      "hold",     "hold",
                                     "partition", "partition", "overtake", "overtake"};

// ---- Successions

inline constexpr std::size_t longest_succession = 4;
inline constexpr int most_side_faults = 3;
inline constexpr double longest_lead =
    0.6;  // Of a side fault. A longer one would depose by itself.
inline constexpr double one_more_reign = 0.45;
inline constexpr double delays_messages = 0.65;  // Otherwise a side fault is any of the run's.
inline constexpr double short_reign = 0.6;       // It ends about at its first messages.
inline constexpr double only_muted = 0.25;       // The leader still hears the others.
inline constexpr double ends_at_fall = 0.25;     // Nobody repairs what its late messages do.
inline constexpr double returns_at_next_fall = 0.6;
inline constexpr double compacts_meanwhile = 0.35;
inline constexpr double shortest_moment = 0.003, longest_moment = 0.25;

// ---- Turmoil

inline constexpr double shortest_turmoil = 3, longest_turmoil = 7;
inline constexpr double shortest_silence = 1, longest_silence = 1.5;
inline constexpr double least_lag = 0.02, most_lag = 0.2;  // Of each message.
inline constexpr double delays_in_turmoil = 0.7;           // The other faults are any of the run's.

// ---- Chains

inline constexpr int longest_chain = 5;
inline constexpr double outlasts_election = 0.55;  // Otherwise a fault is shorter.
inline constexpr double shortest_fault = 0.02, longest_fault = 3;
inline constexpr double at_once = 0.5;  // Otherwise a fault comes a while after its event.
inline constexpr double shortest_delay = 0.0005, longest_delay = 1;
inline constexpr double ends_at_event = 0.5;
inline constexpr double longest_wait = 1.5;  // For an event.
inline constexpr double hits_trigger = 0.7, hits_same = 0.2, hits_many = 0.08;
inline constexpr double one_way = 0.5;  // Of the faults on one node's links.
// A chain may end with one of these parts of the scenarios, which show clients what a node has
// kept.
inline constexpr std::array proofs{"must-lead", "must-lead", "others-must-serve"};
inline constexpr double with_proof = 0.25;
inline constexpr std::size_t second_restarts = 2;

// ---- Feedback
inline constexpr double varied_runs = 0.5;  // At most; the others are new seeds.
inline constexpr std::size_t largest_corpus = 500, most_features = 50'000;

}  // namespace clew::explore::tuning
