#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "checkers/scan.h"
#include "harness/analysis/early_checks.h"
#include "harness/analysis/outcome_log.h"
#include "harness/analysis/tally_scan.h"
#include "harness/io/history_parts.h"
#include "harness/io/ordered_events.h"
#include "reports/results/performance.h"
#include "reports/results/recovery.h"
#include "workloads/workload.h"

namespace clew {

// What bounds the memory of a LongCheck.
struct LongCheckSizes {
  std::size_t part_bytes = std::size_t{256} << 10;  // Of the file, on average.
  std::size_t listed_keys = 10'000;
  std::size_t explained_operations = 100'000;
  std::uintmax_t expected_bytes = 0;      // Of a file that still grows.
  Nanos idle = std::chrono::seconds(45);  // Likewise: a key is then checked early.
};

// Checks a history that is too long for memory. One pass feeds the statistics and splits the events
// by key into a temporary file. The workload's checkers then get a few whole keys at a time, so it
// does not matter when a key is used. Any step may throw NotStreamable.
class LongCheck {
 public:
  // `results` holds what is known of the run. It and `file` must outlive the check.
  LongCheck(const EventFile& file, Results& results, const Workload& workload,
            const LongCheckSizes& sizes, const std::filesystem::path& temporary_folder = {});

  // `others` see all events; with a `key`, the check sees only those of that key.
  const HistoryOutline& read(const std::vector<EventScan*>& others,
                             const std::optional<std::string>& key);

  // After read() of a file that grew, once `results` has the faults. `others` see an OutcomeLog.
  void replay_outcomes(std::vector<EventScan*> others);

  // Completes the results, as analyze_run() does.
  void finish(const Limits& limits, const std::stop_token& stop, std::vector<Verdict> of_oracles,
              const std::function<std::vector<ClusterEvent>()>& elections);

 private:
  std::vector<const Checker*> checkers_by_key() const;
  std::vector<EventScan*> start_fault_scans();
  Nanos last_success_before(const RunFinding& finding) const;
  History explain(const Checker& checker, Verdict& verdict, Limits limits,
                  const std::stop_token& stop);
  void diagnose_by(const History& failing, const Limits& limits,
                   const std::vector<ClusterEvent>& elections);

  const EventFile& file_;
  Results& results_;
  const LongCheckSizes sizes_;
  const std::vector<std::unique_ptr<Checker>> checkers_;
  const std::vector<std::unique_ptr<VerdictScan>> scans_;  // By checker; null: it checks by key.
  HistoryParts parts_;
  TallyScan tallies_;
  std::unique_ptr<OutcomeLog> outcomes_;  // Only of a file that grows.
  std::unique_ptr<EarlyChecks> early_;    // Likewise.
  std::unique_ptr<RecoveryScan> recovery_;
  std::unique_ptr<PerformanceScan> performance_;
  HistoryOutline outline_;
  std::string last_written_;  // A key.
  bool explained_all_ = true;
};

}  // namespace clew
