#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/scan.h"
#include "harness/fault_record.h"
#include "harness/history.h"
#include "harness/verb.h"
#include "reports/results/results.h"

namespace clew {

// The `nodes` of RecoveryScan. 0 for a cluster with roles, which does not make its claim.
std::size_t nodes_of_claim(const Results& results);

// How fast the system made progress again: acknowledged an operation that changes
// something, or any where the workload has none of these.
//
// Also the claim that every consensus system makes, (n-1)/2: while a minority of
// `nodes` is down it makes progress, while a majority is down it acknowledges
// nothing. Down are the nodes that kill, pause and power-loss hit, as long as that
// was proven and nothing else can have started them again; stretches in which other
// faults may have been in force prove nothing about progress. `faults` must outlive it.
class RecoveryScan final : public EventScan {
 public:
  // How long a cluster with a minority down may take until it makes progress: an
  // election, and the clients' way to a node that lives.
  static constexpr Nanos progress_patience = std::chrono::seconds(10);

  struct Progress {
    Nanos invoked{}, done{};
  };
  // Of the operations that show progress, the first to be acknowledged after each step of a fault
  // and the first of those invoked after it; and when the last one was invoked at all.
  struct ProgressLog {
    std::vector<Progress> acknowledged{};  // By `done`.
    Nanos last_try{};
    std::size_t done_after = 0, invoked_after = 0;  // So many steps have theirs.

    // The first one that was acknowledged at or after `step`.
    std::optional<Nanos> first_after(Nanos step) const;
  };

  RecoveryScan(const std::vector<FaultRecord>& faults, std::size_t nodes);
  void see(const ClientEvent& event) override;
  Recovery result() const;

 private:
  void add(ProgressLog& log, const ClientEvent& event) const;

  const std::vector<FaultRecord>& faults_;
  std::size_t nodes_;
  std::vector<Nanos> steps_{Nanos{0}};  // Ascending.
  ProgressLog changing_{}, all_{};
};

// Recovery, as every report and the gate mean it: the time from the moment from which
// nothing was broken any more to the next change that was acknowledged. Faults that
// overlap are one disturbance, which ends when the last of them is healed.
struct RecoveryTime {
  std::string after{};  // The fault that was healed last.
  Nanos time{};
  // Otherwise no change came through until the next fault began, `time` later; `never`: no other
  // did, and there was none until the end.
  bool reached = true;
  std::string stuck_node{};  // Of slowest_recovery() only: it never served again.
};
std::vector<RecoveryTime> recovery_times(const Results& results);

// The longest of them, or `never` if a check found that the cluster or a node did not come back.
// Nothing: none was measured.
std::optional<RecoveryTime> slowest_recovery(const Results& results);

// "2.49 s after kill#1"
std::string recovery_text(const RecoveryTime& recovery);

}  // namespace clew
