#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <stop_token>
#include <string>
#include <vector>

#include "checkers/stream.h"
#include "harness/cluster.h"
#include "harness/fault_record.h"
#include "harness/op.h"
#include "harness/run/spec.h"
#include "harness/system.h"
#include "workloads/workload.h"

namespace clew {

// How far a run is.
struct RunState {
  Nanos elapsed{};
  std::uint64_t ok = 0, fail = 0, info = 0;
  std::string judged{};  // "1,204 judged, no violation"; empty where nobody judges yet.
  int experiments = 0;   // That remain.
};

// Is told what happens while it happens, by several threads: it locks what it keeps, is quick, and
// does not throw.
class Observer {
 public:
  virtual ~Observer() = default;
  virtual void phase(const std::string& /*name*/) {}  // "load", "healing" ...
  virtual void operation(const Op& /*op*/) {}         // Each event, in the order of the history.
  virtual void leader(const LeaderSpan& /*span*/) {}
  virtual void fault(const FaultRecord& /*fault*/) {}
  virtual void violation(const Stream::Violation& /*violation*/) {}  // At most once.
  // There is something to judge from now on; `state` may be asked until it is replaced by nothing.
  virtual void recording(std::function<RunState()> /*state*/) {}
};

// What a run leaves beside its files.
struct Recorded {
  Nanos zero{};  // What the wall clock said at time 0, since 1970.
  std::vector<FaultRecord> faults{};
  std::vector<LeaderSpan> leaders{};
  std::vector<std::string> warnings{};
  bool violation = false;  // Seen while it went on.
};

// Why `plan` cannot be played on this cluster with this system, as a sentence; "" if it can.
std::string why_impossible(const RunSpec& plan, const Cluster& cluster, const System& system);

// One run: starts the system, plays workload and faults, heals everything, and asks what survived.
// Writes history.jsonl, schedule.jsonl and phases.jsonl into `folder`. A stop ends the load early;
// everything is healed all the same.
//
// Throws EnvironmentError where the plan is impossible (before anything is started), the cluster
// does not start, the set-up fails, or the disk does.
Recorded run(const RunSpec& plan, Cluster& cluster, System& system, Workload& workload,
             const std::filesystem::path& folder, Observer& observer, const std::stop_token& stop);

}  // namespace clew
