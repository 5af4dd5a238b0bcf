#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>

#include "harness/checks/probe.h"
#include "harness/nemesis.h"

namespace clew {

// Lets a run go on past a crash that is a finding: it keeps the node's data and starts the server
// again. One that crashes at each start is dead.
class CrashedServers final : public Subscriber {
 public:
  explicit CrashedServers(LiveRun& run) : run_(run) {}

  // `on_dead_majority` is called from another thread.
  void start(std::shared_ptr<Downs> downs, std::function<void()> on_dead_majority);
  void stop() { thread_ = {}; }
  void on(const ServerExit& exit) override;
  std::set<std::string> dead_nodes() const;

 private:
  struct Crashes {
    ServerExit last{};
    int in_a_row = 0;
    bool is_finding = false;  // A fault that is under way may yet explain it.
  };

  void look(Downs& downs);
  void restart(const Crashes& crashes, Downs& downs);

  LiveRun& run_;
  mutable std::mutex mutex_;
  std::map<std::string, Crashes> crashes_{};  // By node.
  std::jthread thread_;
};

}  // namespace clew
