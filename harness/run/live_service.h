#pragma once

#include <array>
#include <cstdint>
#include <mutex>
#include <string>
#include <unordered_map>
#include <vector>

#include "checkers/oracles/error_shares.h"
#include "checkers/oracles/service_tracker.h"
#include "checkers/oracles/unequal_nodes.h"
#include "harness/records/incident.h"

namespace clew {

// The ServiceTracker of a run that is under way, with the evidence so far. For any thread.
class LiveService {
 public:
  LiveService(std::vector<std::string> nodes, std::vector<Verb> verbs, Nanos slowest_start);

  void see(const Op& op);
  void see(const FaultRecord& fault);
  void see(const LeaderSpan& leader);
  void see(const GroupReplicas& group);
  void see(const KeyGroup& key);
  // A Roster, ServerExit, VoterList or SeenRestart.
  template <class Record>
  void add(const Record& record) {
    const std::lock_guard lock(mutex_);
    std::vector<Record> all = run_.records.all<Record>();
    all.push_back(record);
    run_.records.set(std::move(all));
    see_new_evidence();
  }

  // ---- Writes
  Nanos last_acknowledgement() const;  // Negative if there was none.
  Nanos last_unanswered() const;       // Likewise, of an info.
  bool has_succeeded_since(Nanos time) const;
  Nanos longest_outage() const;      // That a heal may be followed by.
  Nanos idle_time(Nanos now) const;  // See ServiceTracker.
  // Whether they were requested and failed for all of the limit, somewhere in that time.
  bool had_outage_between(Nanos from, Nanos to) const;

  // ---- Nodes. Only registers are sure to be read and written through each all the time.
  // Those that owe a read or a write, and have served none since `time`.
  std::vector<std::string> silent_since(Nanos time) const;
  bool all_read_since(Nanos time) const;
  // Whether it has served nothing since a fault restarted it, and that is still a usual wait.
  bool is_starting(const std::string& node, Nanos now) const;
  bool is_any_starting(Nanos now) const;
  bool is_any_overdue(Nanos now) const;  // Likewise, if the usual wait is over.

  // Whether the cluster or a node has a duty `now`, and has not met it since `time`, or keeps
  // giving errors. False once a stall has had its full time.
  bool owes_service(Nanos time, Nanos now) const;

  // ---- Groups
  // For each, the nodes through which it must take writes `now`.
  std::vector<NodeSet> majorities_of(const std::vector<std::string>& groups, Nanos now) const;
  // Whether the writes of a key keep failing under a fault, and that is not decided yet.
  bool has_failing_key(Nanos now) const;
  std::vector<std::pair<std::string, ServiceTracker::Request>> failing_routes(
      std::size_t node) const;

  // ---- Stalls
  // Since when the oldest one has been without an explanation; `now` if there is none.
  Nanos oldest_stall(Nanos now) const;
  // Whether a node, operation or key that failed at `time` has neither been served since, nor had
  // its full time, or whether errors go on that are not decided yet.
  bool awaits_service(Nanos time, Nanos now) const;
  // The nodes that have served nothing for their full time, while no fault was active.
  std::vector<std::string> stalled_nodes(Nanos now) const;
  bool has_lasting_errors() const;  // For so long that they are a finding.
  // The notable stalls without a fault that have ended since the last call. `is_over`: the others
  // too.
  std::vector<Incident> take_incidents(bool is_over);

 private:
  void see_new_evidence();
  bool has_undecided_errors(Nanos now) const;
  bool is_left_out(ServiceTracker::Request request) const;
  bool lacks(std::size_t node, ServiceTracker::Request request, Nanos since) const;
  bool is_starting(std::size_t node, Nanos now) const;
  void note(const Stall& stall, bool is_over);

  mutable std::mutex mutex_;  // Guards all below.
  RunEvidence run_;
  ServiceTracker tracker_{run_};
  ErrorShares error_shares_{run_};
  UnequalNodes unequal_nodes_{run_};
  Scans events_{run_.verbs, {&tracker_, &error_shares_, &unequal_nodes_}};
  const Nanos slowest_start_;
  // By process. What neither reads nor writes is of the kind `any`.
  std::unordered_map<std::int64_t, std::pair<Nanos, ServiceTracker::Request>> invoked_{};
  std::array<Nanos, 3> last_request_{};            // By Request: when one last began or ended.
  std::vector<std::pair<Nanos, Nanos>> restarts_;  // By node: the last, and when it is overdue.
  Nanos last_unanswered_{-1};
  Nanos last_outage_{-1};         // When the last one that was that long and has ended began.
  Nanos last_cluster_stall_{-1};  // The end of the last one that was an incident.
  std::vector<Incident> incidents_{};
};

}  // namespace clew
