#pragma once

#include <functional>
#include <stop_token>
#include <vector>

#include "checkers/checker.h"
#include "checkers/scan.h"
#include "reports/results/results.h"

namespace clew {

// The events of a run, for the one pass of its analysis, and the workload's checkers on them. They
// are in memory, in a file, or in a file that still grows.
class HistorySource {
 public:
  using Elections = std::function<std::vector<ClusterEvent>()>;
  struct Outline {
    const History* history = nullptr;  // As HistoryOutline has it, or whole.
    std::uint64_t events = 0;
    bool cut = false;
  };
  virtual ~HistorySource() = default;

  // Passes every event to `scans`. `known` is null while the run goes on.
  virtual Outline read(const std::vector<EventScan*>& scans, const Results* known) = 0;
  // After such a read, once the run is known. `scans` get what an OutcomeLog keeps.
  virtual void replay_outcomes(const std::vector<EventScan*>& /*scans*/, const Results& /*known*/) {
  }
  // Whether its outlines have all events.
  virtual bool is_whole() const { return false; }

  // After read(): runs the checkers, and completes `results` up to the exit code.
  void finish(Results& results, const Limits& limits, const std::stop_token& stop,
              std::vector<Verdict> of_oracles = {}, std::vector<RuledFinding> found = {},
              const Elections& elections = {});

 private:
  // Adds the checkers' verdicts and the statistics.
  virtual void check(Results& results, const Limits& limits, const std::stop_token& stop) = 0;
  virtual void diagnose_failure(Results& results, const std::vector<ClusterEvent>& elections,
                                const Limits& limits, const std::stop_token& stop) = 0;
};

}  // namespace clew
