#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <thread>
#include <vector>

#include "harness/cluster.h"
#include "harness/fault_record.h"
#include "harness/lab/tcp_streams.h"

namespace clew {

// Checks the Raft messages between the nodes. It must exist before the servers start.
class RaftMessageCheck {
 public:
  struct Setting {
    std::filesystem::path folder{};
    Deadline zero{};
    std::function<std::vector<FaultRecord>()> faults{};
    std::function<void()> on_violation{};
  };

  static bool can_watch(Cluster& cluster);
  explicit RaftMessageCheck(Cluster& cluster);

  // Until the thread is stopped, saves a violation and reports it at once.
  std::jthread poll(Setting setting);
  // Ends the check, and saves its result. Throws EnvironmentError.
  void finish(const Setting& setting);

 private:
  struct Shared;  // With the cluster, whose thread decodes and checks.

  bool save(const Setting& setting) const;  // True if there is a violation.

  const std::shared_ptr<Shared> shared_;
  TapsStreams* const streams_;  // Null if the cluster has frames.
};

}  // namespace clew
