#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "harness/cluster.h"
#include "harness/fault_record.h"
#include "harness/store/server_exits.h"

namespace clew {

// Records the servers that end by themselves, also if they are restarted at once.
// It must outlive the threads that start servers.
class ExitWatch {
 public:
  ExitWatch(Cluster& cluster, std::filesystem::path folder, std::function<Nanos()> now);
  ExitWatch(const ExitWatch&) = delete;
  ExitWatch& operator=(const ExitWatch&) = delete;

  // Polls until the thread is stopped, and passes on each exit from there.
  std::jthread poll(std::function<void(const ServerExit&)> on_exit);
  // After a last look: the exits that no fault explains and that are no finding.
  std::vector<std::string> warnings(const std::vector<FaultRecord>& faults);
  // Throws EnvironmentError, as the check would not see a crash that is missing from the file.
  void need_all_recorded();

 private:
  void look_at(const Node& node);
  std::vector<ServerExit> exits_from(std::size_t first);  // After a look at all nodes.

  Cluster& cluster_;
  const std::filesystem::path folder_;
  const std::function<Nanos()> now_;
  std::mutex mutex_;
  std::map<std::string, pid_t> last_ended_;  // By server.
  std::vector<ServerExit> exits_;
  bool all_recorded_ = true;
  const Cluster::StartHook hook_;
};

}  // namespace clew
