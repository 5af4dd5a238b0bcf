#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "checkers/oracles/silences.h"
#include "checkers/verdict.h"
#include "harness/fault_record.h"
#include "harness/history.h"

namespace clew {

// While a majority of the nodes runs and each of it reaches each other, changes must succeed,
// whatever is cut off or down beside it. Invalid, anomaly "no-progress", where the same majority
// was whole all through `progress_limit`, its clients asked for changes, and none was acknowledged
// by any node; unknown where the faults excuse it. Nothing is returned otherwise.
//
// Only kills, pauses, power losses and partitions of known sides are counted as known: while
// anything else may be in force, nothing is demanded.
std::optional<Verdict> judge_majority_progress(
    const History& history, const std::vector<FaultRecord>& faults,
    const std::vector<std::string>& nodes, const std::function<bool(const std::string&)>& changes);

// The same as a scan. `faults` and `nodes` must outlive it.
class MajorityProgress final : public VerdictScan {
 public:
  MajorityProgress(const std::vector<FaultRecord>& faults, const std::vector<std::string>& nodes);

  void see(const ClientEvent& event) override;
  std::optional<Verdict> verdict(const History& outline) override;

 private:
  struct Try {
    Nanos time{};
    std::size_t node = 0;
  };

  void note_try(const Op& invocation);
  std::optional<Verdict> check_silence() const;

  const std::vector<FaultRecord>& faults_;
  const std::vector<std::string>& nodes_;
  std::vector<Nanos> heals_;  // Still to come, the latest first.
  Silence silence_{.first = true};
  // Of this silence, each node's first few since its beginning and since each heal.
  std::vector<Try> tries_;
  std::vector<std::size_t> kept_;  // By node, since the last of those times.
  std::optional<Verdict> found_;
};

}  // namespace clew
