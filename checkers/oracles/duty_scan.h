#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/oracles/scanning_oracle.h"
#include "checkers/oracles/service_tracker.h"

namespace clew {

inline constexpr const char *no_recovery_anomaly = "no-recovery", *no_rejoin_anomaly = "no-rejoin";

// What the liveness checks share. Each names the missed duties that are its own.
class DutyScan : public OracleScan {
 public:
  explicit DutyScan(const RunEvidence& run, Demand demand = Demand::usual)
      : run_(run), tracker_(run, demand) {}

  void see(const ClientEvent& event) override { tracker_.see(event); }
  // Nothing if no duty was missed. An outage that never ended comes first.
  std::optional<Observation> observe(const History& outline) override;

 protected:
  // Nothing if it is another check's. The caller adds the times of the duty.
  virtual std::optional<OracleFinding> finding_for(const Stall& missed) const = 0;

  // "; demanded: a write within 60.0 s, of ..."
  std::string demand_of_majority(const Stall& missed) const;
  // "No write succeeded", or "No write of group 5 succeeded".
  static std::string no_write_of(const Stall& missed);
  // Of a group or a key: its leader, and the others that failed with it. It begins with "; ".
  std::string details_of(const Stall& missed) const;

  const RunEvidence& run_;
  ServiceTracker tracker_;
  std::vector<Stall> stalls_{};  // All of the run, once it has been observed.
};

}  // namespace clew
