#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <thread>
#include <vector>

#include "harness/cluster.h"
#include "harness/records/server_exit.h"

namespace clew {

// Reports the servers that end by themselves, also if they are restarted at once. It must outlive
// the threads that start servers.
class ExitWatch {
 public:
  // `by_design`: see SystemFacts::exits_by_design.
  ExitWatch(Cluster& cluster, std::function<Nanos()> now,
            std::function<void(const ServerExit&)> on_exit,
            std::vector<std::string> by_design = {});

  // After a last look. `on_exit` is called by one thread at a time.
  void stop();
  // We are about to end the process that this server has now.
  void expect(const Node& server);

 private:
  void look_at(const Node& node);
  void before_start(const Node& server);
  void explain(ServerExit& exit, const std::string& log) const;
  std::string end_of_log(const Node& server);
  void report();

  Cluster& cluster_;
  const std::function<Nanos()> now_;
  const std::function<void(const ServerExit&)> on_exit_;
  const std::vector<std::string> by_design_;
  std::mutex mutex_;                                 // Guards the next four.
  std::map<std::string, pid_t> last_ended_;          // By server.
  std::map<std::string, std::uint64_t> log_starts_;  // Likewise: where its process began to write.
  std::map<std::string, Nanos> starts_;              // Likewise: when it did.
  std::vector<ServerExit> unreported_;
  const Cluster::StartHook hook_;
  std::jthread polling_;
};

}  // namespace clew
