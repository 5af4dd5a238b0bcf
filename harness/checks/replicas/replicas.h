#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "harness/checks/probe.h"
#include "harness/checks/replicas/key_ledger.h"
#include "harness/checks/replicas/replica_reader.h"
#include "harness/checks/replicas/state_watch.h"
#include "harness/nemesis.h"
#include "harness/verb.h"

namespace clew {

// Examines what each replica holds, during a run and at its end: by a state hash if the system has
// one, else by local reads, else by reads through each node while it leads. Where the groups of
// keys are known, a replica is that of one group on one node.
class Replicas final : public Probe {
 public:
  using Probe::Probe;

  void start() override;
  void on(const OperationEvent& event) override;
  void on(const FaultEvent& event) override;
  void on(const LeaderEvent& event) override;
  void end_load() override;  // No client is paused and no key is read until examine().
  void examine() override;
  void finish(const std::stop_token& hurry) override;

 private:
  using Replica = std::pair<std::string, std::string>;  // Its node and its group.
  struct Request {
    Deadline due{}, expires{};
  };

  bool examines() const;
  void read_each_replica();
  bool can_read_keys() const;
  bool has_fault(bool (*fits)(const FaultRecord&)) const;
  bool may_pause_clients() const;
  void pause_clients(bool paused) const;
  void request(const Replica& replica, Nanos delay);
  std::optional<Replica> take_request();
  std::string aimed_group() const;
  void select(const std::string& group);
  void read_other_groups(Deadline end);
  void watch(const std::stop_token& stop);
  void record(const Examination& examination);
  Examination examine_last(const Node& node, Deadline deadline, const std::stop_token& stop);
  std::vector<Node> leader_first() const;

  const LiveRun::Setting& setting_ = run_.setting;
  Arena arena_{setting_.cluster, setting_.system};
  KeyLedger ledger_;
  ReplicaReader reader_{arena_, ledger_, run_.clock()};
  std::atomic<bool> stopped_ = false;
  std::optional<StateWatch> states_;
  bool reads_keys_ = false, reads_by_group_ = false;
  std::mutex mutex_;  // Guards requests_.
  std::map<Replica, Request> requests_;
  std::set<std::string> examined_;
  std::jthread thread_;
};

}  // namespace clew
