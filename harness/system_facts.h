#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/alarm.h"
#include "harness/clock.h"
#include "harness/known_issue.h"

namespace clew {

// Regular expressions for lines of a server's log; empty: it logs no such line.
struct LogPatterns {
  std::string snapshot_taken{};
  std::string snapshot_installed{};  // One that another node sent.
  std::string log_truncated{};       // Uncommitted entries give way to a new leader's.
  std::string snapshot_transfer{};   // It begins to receive one.
  // The first lines of its own reports of exceptions; see CrashForms.
  std::vector<std::string> uncaught{}, caught{};
};

// Regular expressions for the lines in which a server logs a step of Raft. They have fields such
// as {term}; see LogFields.
struct RaftLogPatterns {
  std::string voted{}, leads{}, term{}, committed{};
  bool is_durable = false;  // A vote or a term is logged only once it is on disk.
  std::string group{};      // For any line that is about one group.
};

// Nodes that run the same services, such as a coordinator's or a database's.
struct NodeRole {
  std::string name{};
  std::size_t count = 1;
  std::size_t quorum = 0;  // So many must be up and connected for the system to serve.
  bool has_clients = false;
  bool has_leader = false;
  bool is_sidecar = false;  // Or a proxy: no part of the store, so only named faults hit it.
};

// When the deployment starts a server again that has exited, as Compose's `restart` says it.
enum class RestartPolicy : std::uint8_t { on_failure, always };

// What a run must know of a system and cannot find out. A TOML file can set every member.
struct SystemFacts {
  // Its logs.
  std::vector<Alarm> alarms{};  // The first that matches counts.
  std::string elected_words{};  // What precedes the term that a server has won, and nothing else.
  LogPatterns log_patterns{};

  // Its members.
  std::size_t witnesses = 0;              // Nodes that only vote, and never serve a client.
  bool leader_holds_no_data = false;      // It only coordinates, so its reads show no replica.
  bool promises_transfers = false;        // In a healthy cluster, the target of a transfer leads.
  bool tolerates_absent_learner = false;  // It serves as usual while a learner never starts.

  // Its timing.
  bool leases_use_wall_clock = false;  // A lease that spans a jump of that clock may last longer.
  std::map<std::string, std::string> stock_timers{};  // By option, where clew's default is shorter.
  Nanos slowest_start = std::chrono::seconds(3);      // Until a healthy server responds.

  // Its storage.
  // A leader keeps entries from before its snapshot in memory only, so that a follower needs a
  // snapshot much sooner from one that has restarted.
  bool drops_log_on_restart = false;
  std::size_t log_segment = 0;          // The bytes of one file of its log; 0: not known.
  std::int64_t version_batch = 10'000;  // It restores or copies this many old versions at once.

  // Its API.
  std::vector<std::string> edge_cases{};  // Those of edge_case_names that it accepts.
  std::size_t largest_routine_value = 0;  // Outside the fault large-values; 0: no lower limit.

  RaftLogPatterns raft_log{};
  std::vector<std::string> lacks{};  // Those of feature_names that it does not have at all.
  // The claims that it makes beyond those of every store, such as "gray-failures".
  std::vector<std::string> claims{};
  // By design a server stops serving after a disk error, without an exit, until it is restarted.
  bool halts_on_disk_error = false;
  // A server or one of its threads ends by design if its fatal message has one of these texts, or
  // with such an ending as "exited with 75". See is_declared().
  std::vector<std::string> exits_by_design{};
  std::optional<Nanos> restart_after{};  // Such an exit. Without it, the server stays down.
  std::map<std::string, RestartPolicy> restart_policies{};  // By service. They excuse no exit.

  // Parts of the names of its own packages or source files, which the simulator watches and stalls.
  // Empty: it guesses.
  std::vector<std::string> own_code{};

  // A finding that matches one of these is named by its reason, and still fails the run.
  std::vector<KnownIssue> known_bugs{};
  // No run can avoid these, so they are waived in every command.
  std::vector<KnownIssue> default_waivers{};

  // The first has the nodes from n1 on, and so forth. Sidecars come last. Empty: all are alike.
  std::vector<NodeRole> roles{};
};

}  // namespace clew
