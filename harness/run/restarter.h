#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <thread>

#include "harness/fault_state/downs.h"
#include "harness/run/exit_watch.h"
#include "harness/system.h"

namespace clew {

// Starts a server again after an exit by design, as a service manager would. Without
// SystemFacts::restart_after it does nothing.
class Restarter {
 public:
  Restarter(Cluster& cluster, System& system,
            std::shared_ptr<Downs> downs = std::make_shared<Downs>());

 private:
  struct Pending {
    Node server{};
    pid_t ended = 0;
    Deadline due{};
  };

  void see(const ServerExit& exit);
  void restart_due();

  Cluster& cluster_;
  System& system_;
  const std::shared_ptr<Downs> downs_;
  std::mutex mutex_;
  std::map<std::string, Pending> pending_;  // By server.
  std::optional<ExitWatch> exits_;
  std::jthread thread_;
};

}  // namespace clew
