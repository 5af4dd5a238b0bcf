#pragma once

#include <array>
#include <cstdint>
#include <string_view>

// The odds of the search. Times are in elections: from the loss of a leader to the next write.
namespace clew::explore::tuning {

// ---- Runs

inline constexpr double shortest_run = 8, longest_run = 24;  // A start costs as much as five.
inline constexpr double lead_in = 0.5, tail = 1.5;           // Without faults.
inline constexpr double five_nodes = 0.2;  // They cost twice as much, and few bugs need them.
// Requests in each election. A run's cost is mostly that of its requests.
inline constexpr double lightest_load = 3, heaviest_load = 50;
inline constexpr double least_burst_gap = 0.05, most_burst_gap = 2;
// An impatient client reaches a new leader soon, and a patient one gets late responses.
inline constexpr double least_timeout = 0.3, most_timeout = 8;
inline constexpr double all_operations = 0.25;  // They take the load from the registers.
inline constexpr double large_values = 0.1;     // Each costs as much as hundreds of small ones.
inline constexpr double some_clients_only = 0.3;

// ---- Steered runs, which play scenarios as a default run does, and let the cluster recover
// between them
inline constexpr std::size_t steered_every = 5, scenarios_in_run = 5;
inline constexpr double calibration = 3, between_rounds = 1;
inline constexpr double steered_load = 20, steered_five_nodes = 0.3;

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
                                                 {"overtake", 2},
                                                 {"sever", 1},
                                                 {"shutdown", 1},
                                                 {"write-pause", 1}}};
// Few kinds of fault meet each other more often (Groce et al., Swarm Testing, ISSTA 2012).
inline constexpr int fewest_kinds = 2, most_kinds = 6;
inline constexpr double with_scenarios = 0.15;  // Of the runs,
inline constexpr double scenario = 0.6;         // and of their chains.

// Parameters that Fault::draw() leaves at their defaults.
struct Variation {
  std::string_view fault, parameter, value;
  double chance;
};
inline constexpr std::array<Variation, 3> variations{{{"partition", "reset", "true", 0.3},
                                                      {"power-loss", "kept", "0.5", 0.4},
                                                      {"hold", "drip", "2ms", 0.3}}};

// A slow network or disk for a whole run widens every race.
inline constexpr double slow_network = 0.5, slow_disks = 0.3;
inline constexpr double least_slowness = 0.003, most_slowness = 0.1;
inline constexpr double hunts_leaders =
    0.4;  // Each chain of such a run begins by deposing the leader.

// ---- Chains
// Each chain of such a run is a round: it waits until the cluster has recovered, and so cures no
// stall. A share of the run is kept free for that.
inline constexpr double in_rounds = 0.5, spare_for_rounds = 0.2;

inline constexpr int longest_chain = 5;
inline constexpr double shortest_gap = 0.05, longest_gap = 1.5;  // Between two chains.
inline constexpr double outlasts_election = 0.55;                // Otherwise a fault is shorter.
inline constexpr double shortest_fault = 0.02, longest_fault = 3;
inline constexpr double at_once = 0.5;  // Otherwise a fault comes a while after its event.
inline constexpr double shortest_delay = 0.0005, longest_delay = 1;
inline constexpr double ends_at_event = 0.4;
inline constexpr double longest_wait = 3;  // For an event.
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

// ---- Minimizing

// A smaller schedule is another run, in which about half of the failures do not come back.
inline constexpr int seeds_for_candidate = 4;

}  // namespace clew::explore::tuning
