#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/oracles/service_tracker.h"

namespace clew {

// What the liveness checks share. Each names the missed duties that are its own, and the ledger
// rules on them.
class DutyScan : public VerdictScan {
 public:
  explicit DutyScan(const RunEvidence& run) : run_(run), tracker_(run) {}

  void see(const ClientEvent& event) override { tracker_.see(event); }
  // Of the gravest missed duty; nothing if there is none.
  std::optional<Verdict> verdict(const History& outline) override;

 protected:
  struct Charge {
    std::string anomaly{}, sentence{};
    Onset onset{};
    Cause excuse{};           // A fault that no system must survive. It makes the result unknown.
    bool is_lasting = false;  // Such a one is reported before the others.
  };

  // Nothing if it is another check's.
  virtual std::optional<Charge> charge_for(const Stall& missed) const = 0;

  // "; demanded: a write within 60.0 s, of ..."
  std::string demand_of_majority(const Stall& missed) const;
  // For one operation or key, while the cluster takes other writes.
  Cause excuse_for_part(const Stall& missed) const;
  std::vector<FaultRecord> faults_until(Nanos time) const;

  const RunEvidence& run_;
  ServiceTracker tracker_;
};

}  // namespace clew
