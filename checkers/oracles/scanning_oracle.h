#pragma once

#include <cstdint>
#include <memory>

#include "checkers/oracles/oracle.h"
#include "checkers/scan.h"

namespace clew {

// A long run is checked without its history in memory only if every oracle is one of these two.

// Reads the history once, in order.
class ScanningOracle : public Oracle {
 public:
  // `run` outlives the scan. Its `why_incomplete` and `final_reads` are set only by verdict().
  virtual std::unique_ptr<VerdictScan> scan(const RunEvidence& run) const = 0;

  // What the scan reads before verdict(). Unless one needs `everything`, a long history is read
  // while it is recorded.
  enum class Needs : std::uint8_t {
    everything,
    events,                 // Nothing of `run`.
    evidence_and_outcomes,  // Of an event only its time, kind, node, error and invocation's time.
  };
  virtual Needs needs() const { return Needs::everything; }

  std::optional<Verdict> check(const History& history, const RunEvidence& run) const final {
    const std::unique_ptr<VerdictScan> scanning = scan(run);
    Scans(run.verbs, {scanning.get()}).see_all(history);
    return scanning->verdict(history);
  }
};

// Needs nothing of the history but the time of its last event.
class EvidenceOracle : public Oracle {};

}  // namespace clew
