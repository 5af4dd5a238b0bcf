#pragma once

#include <map>
#include <mutex>
#include <set>
#include <string>

#include "harness/fault_record.h"
#include "harness/generator.h"

namespace clew {

// On a saturated machine restarts and floods take several times as long, and a run has time for
// half as many scenarios. So clients send few requests during a flood and until a restarted node
// serves. That node's own clients go on: its first responses are the most likely to be wrong.
// Thread-safe.
class LoadRelief {
 public:
  void enable();
  void see(const FaultRecord& fault);
  void see_start(const std::string& node, Nanos now);  // Of a server in the middle of a fault.
  // Between two rounds the load is moderate, while the run waits for the cluster to recover.
  void begin_recovery(Nanos now);
  Nanos end_recovery();  // Returns how long the full load takes to come back.
  // This must outlive the result.
  Gen apply_to(Gen load);

 private:
  class Relieved;

  bool holds_back(const Context& context);
  void see_success(const Op& invocation);

  std::mutex mutex_;  // Guards all below.
  bool enabled_ = false;
  std::map<std::string, Nanos, std::less<>> starting_{};  // By node: since when.
  std::set<std::string> floods_{};                        // Those in force, by id.
  Nanos next_request_{}, recovery_begin_ = never;
};

}  // namespace clew
