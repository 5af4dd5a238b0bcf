#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <string>

#include "harness/checks/probe.h"

namespace clew {

class FaultExecutor;

// Finds the faults whose victim went on serving while clew saw all its servers dead or frozen: some
// process has escaped. Thread-safe.
class Survivors final : public Subscriber {
 public:
  explicit Survivors(LiveRun& run);  // While no other thread starts servers.

  void on(const FaultEvent& event) override;
  // `is_server_certain`: clew itself had the connection. Any other client may have asked another
  // node without saying so, and its successes count only if the dead victim's port is open too.
  void see_success(const Op& done, Nanos invoked, bool is_server_certain);
  // After the last heal: those faults count as not applied, and the run as undecided.
  void refute(FaultExecutor& faults);

 private:
  using Victim = std::pair<std::string, std::string>;  // A node, and the id of a fault.
  struct Outage {
    Nanos due{}, verified{};
    bool is_dialed = false, listens = false;
  };

  bool is_in_force(const Victim& victim, Nanos time);
  bool still_listens(const Victim& victim);

  LiveRun& run_;
  std::atomic<bool> has_outages_{false};
  std::mutex mutex_;  // Guards the next three.
  std::map<Victim, Outage> outages_{};
  std::map<std::string, Deadline> last_starts_{};
  std::map<Victim, std::uint64_t> successes_{};
  Cluster::StartHook hook_;
};

}  // namespace clew
