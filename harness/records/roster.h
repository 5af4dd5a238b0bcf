#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/clock.h"

namespace clew {

// What a run learns of its nodes. With the faults, it decides who must serve: see duties.h.

struct RosterRole {
  std::string name{};
  std::vector<std::string> nodes{};
  std::size_t quorum = 0;  // So many of them are needed.
  bool has_clients = false;
  bool is_sidecar = false;
};

// What a system's file says of a claim that not every store makes.
enum class Stance : std::uint8_t { declined, unstated, claimed };

// The one line of roster.jsonl.
struct Roster {
  // The nodes that served the baseline's read, and its write.
  std::vector<std::string> readers{}, writers{};
  std::size_t witnesses = 0;
  Nanos start_time{};                  // The longer of the declared and the measured one.
  bool has_one_leader = false;         // All data has the same leader, and it is known.
  std::vector<RosterRole> roles{};     // Empty: all nodes are alike.
  bool fails_over = true;              // Otherwise it may need every node.
  bool leases_use_wall_clock = false;  // As in SystemFacts.
  bool groups_need_cluster = false;    // A group also needs a majority of all nodes.
  // Runs before 0.8.0 demanded neither of these.
  bool has_equal_nodes = false;  // Each must serve what two others of its role do.
  Stance gray_failures = Stance::declined;
};

inline constexpr Nanos voter_list_interval = std::chrono::seconds(10);

// A line of voters.jsonl: whom a node listed as voters while no write succeeded.
struct VoterList {
  Nanos time{};
  std::string node{};
  std::vector<std::string> voters{};  // Empty names stand for members on no node of the cluster.
  std::vector<std::string> ids{};  // Of the voters, sorted. Empty if the system lists only nodes.
};

// A line of restarts.jsonl: a node whose server had ended by itself was seen to run again.
struct SeenRestart {
  Nanos time{};
  std::string node{};
};

}  // namespace clew
