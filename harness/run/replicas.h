#pragma once

#include <atomic>
#include <filesystem>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "harness/known_issue.h"
#include "harness/nemesis.h"
#include "harness/run/key_ledger.h"
#include "harness/run/replica_reader.h"
#include "harness/run/state_watch.h"
#include "harness/verb.h"

namespace clew {

// Examines what each replica holds, during a run and at its end: by a state hash if the system has
// one, else by local reads, else by reads through each node while it leads.
class Replicas {
 public:
  using FaultTest = std::function<bool(const std::vector<FaultRecord>&)>;
  struct Setting {
    Arena arena;  // Its asker is set.
    std::vector<Verb> verbs{};
    std::filesystem::path folder{};  // Of the run.
    std::function<Nanos()> now{};
    std::function<bool(const FaultTest&)> test_faults{};  // On those so far.
    std::function<void()> on_divergence{};                // From any thread, once it is certain.
    Waivers waivers{};                                    // It is not called for these.
  };

  explicit Replicas(Setting setting);

  // These come from any thread, operations under the recorder's lock: they must be quick.
  void see(const Op& op);
  void see(const FaultRecord& fault);
  void see(const LeaderSpan& leader);

  // The load is over: no client is paused and no key is read until examine_at_end().
  void stop();

  bool examines() const;
  // After the final reads. `caught_up` waits until the cluster is ready. A sentence for each
  // replica that could not be examined.
  std::vector<std::string> examine_at_end(const std::function<bool()>& caught_up,
                                          const std::stop_token& stop);

 private:
  struct Request {
    Deadline due{}, expires{};
  };

  bool can_read_keys() const;
  bool has_fault(bool (*fits)(const FaultRecord&)) const;
  bool may_pause_clients() const;
  void pause_clients(bool paused) const;
  void request(const std::string& node, Nanos delay);
  std::optional<std::string> take_request();
  void watch(const std::stop_token& stop);
  void record(const Examination& examination);
  Examination examine_last(const Node& node, Deadline deadline, const std::stop_token& stop);
  std::vector<Node> leader_first() const;

  Setting setting_;
  KeyLedger ledger_;
  ReplicaReader reader_;
  std::atomic<bool> stopped_ = false;
  StateWatch states_;
  const bool reads_keys_;
  std::mutex mutex_;  // Guards requests_.
  std::map<std::string, Request> requests_;
  std::set<std::string> examined_;
  bool journal_failed_ = false;
  std::jthread thread_;
};

}  // namespace clew
