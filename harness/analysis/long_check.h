#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "harness/analysis/early_checks.h"
#include "harness/analysis/history_source.h"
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
class LongCheck final : public HistorySource {
 public:
  // With a `key`, the checkers get only its events.
  LongCheck(const EventFile& file, const Workload& workload, const LongCheckSizes& sizes,
            std::optional<std::string> key, const std::filesystem::path& temporary_folder = {});

  Outline read(const std::vector<EventScan*>& others, const Results* known) override;
  void replay_outcomes(const std::vector<EventScan*>& others, const Results& known) override;

 private:
  void check(Results& results, const Limits& limits, const std::stop_token& stop) override;
  void diagnose_failure(Results& results, const std::vector<ClusterEvent>& elections,
                        const Limits& limits, const std::stop_token& stop) override;
  std::vector<const Checker*> checkers_by_key() const;
  std::vector<EventScan*> start_fault_scans(const Results& known);
  Nanos last_success_before(const RuledFinding& finding) const;
  History explain(const Checker& checker, Verdict& verdict, Results& results, Limits limits,
                  const std::stop_token& stop);

  EventFile file_;
  const std::vector<Verb> verbs_;
  const std::optional<std::string> key_;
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
  History failing_;           // Of the keys that were explained.
  std::string last_written_;  // A key.
  bool explained_all_ = true;
};

}  // namespace clew
