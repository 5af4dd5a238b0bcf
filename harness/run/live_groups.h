#pragma once

#include <atomic>
#include <deque>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "harness/capabilities/groups.h"
#include "harness/checks/probe.h"
#include "harness/run/key_locator.h"
#include "harness/run/live_service.h"

namespace clew {

// The groups of a run that is under way. It records where they are, gives each its turn, and leads
// the load to those that have something to show. Its events must have passed `service` first.
class LiveGroups final : public Groups, public Subscriber {
 public:
  struct Options {
    bool chooses_keys = false;  // The workload takes any key, so each group can be given one.
    std::string only_group{};   // If set, every turn is this group's.
  };

  LiveGroups(LiveRun& run, LiveService& service, Options options);

  void discover();  // Before the run's clock starts.
  void start();
  void finish();

  void on(const OperationEvent& event) override;
  void on(const FaultEvent& event) override;

  void see(const Node& node, HasPrimary::GroupNames wanted,
           const std::vector<GroupStatus>& found) override;
  std::vector<std::string> names() const override;
  std::vector<std::string> replicas_of(const std::string& group) const override;
  std::string group_of(const std::string& key) const override { return keys_.group_of(key); }

  std::string next_turn() override;
  void aim_at(const std::string& group) override;
  std::string aim() const override;
  bool gets_load(const std::string& group) const override;
  bool has_served_since(const std::string& group, Deadline time) const override;
  bool owe_service() override;
  bool has_lost_a_group() const override;

  std::optional<KeyDemand> demand(const Context& context, bool may_write) override;
  void retire_key(const std::string& group) override;
  std::optional<std::string> take_spare_key(const std::string& group) override {
    return keys_.take_spare_key(group);
  }

 private:
  struct Group {
    std::set<int> listed_by{};  // The ids of nodes. With none, the group is gone.
    std::vector<std::string> replicas{};
    std::string leader{};
    std::int64_t term = -1;
    int turns = 0;
    std::string key{};  // For the load; empty if it has none.

    NodeSet majority = ~NodeSet();    // Under the faults in force.
    std::string cut_off_leader{};     // By the last fault.
    Nanos last_write = Nanos::min();  // Like the next two, the time of a request.
    Nanos owed_since{}, next_try{};
    std::map<std::pair<std::size_t, bool>, Nanos> next_try_at{};  // By node, and for a write.
    bool is_given_up = false;
    std::optional<GroupOutage> outage{};
    Nanos longest_outage{};
  };
  // A cut-off leader should be asked for what its successor has written.
  struct Reread {
    std::string node{}, group{}, key{};
    Nanos since{};
    bool is_sent = false;
  };

  Nanos now() const { return has_started_ ? run_.now() : Nanos{0}; }

  // These need the mutex.
  std::vector<std::string> listed_names() const;
  bool has_key(const std::string& name, Group& group);
  void see_write(const std::string& name, Group& group, const Op& completion, Nanos invoked);
  void end_outage(Group& group);
  std::optional<KeyDemand> failed_request(const Context& context, std::size_t node, bool may_write);
  std::optional<KeyDemand> owed_write(const Context& context, std::size_t node);

  LiveRun& run_;
  LiveService& service_;
  const Options options_;
  std::atomic<bool> has_started_ = false;
  KeyLocator keys_;

  mutable std::mutex mutex_;  // Guards the rest.
  std::map<std::string, Group> groups_{};
  std::string aim_{};
  bool is_followed_ = false;                           // The workload has asked for demands.
  std::set<std::string> owed_{};                       // Groups that should show a write.
  std::string last_owed_{};                            // Each list is gone through in turn.
  std::map<std::size_t, std::string> last_routine_{};  // By node.
  Nanos last_awaited_ = Nanos::min();
  std::deque<Reread> rereads_{};
  std::map<std::int64_t, Nanos> invoked_{};             // By process.
  std::set<std::string> seen_steps_{}, load_pauses_{};  // By the ids of faults.
};

}  // namespace clew
