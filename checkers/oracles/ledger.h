#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/oracles/oracle.h"
#include "checkers/oracles/tolerance.h"

namespace clew {

// Makes it the simulator's doing if that refused a call of its node at most `window` before, and
// then names the call in its text.
Incident with_origin(Incident incident, const RunEvidence& run,
                     Nanos window = std::chrono::seconds(1));

// Turns the incidents that one oracle has seen into its verdict, so that none is dropped.
class Ledger {
 public:
  explicit Ledger(const RunEvidence& run) : run_(run) {}

  // `anomaly` is its name if it is a finding, and `sentence` describes it.
  void add(const Incident& incident, const std::string& anomaly, const std::string& sentence) {
    add(incident, anomaly, sentence, rule_on(with_origin(incident, run_), run_.faults));
  }
  void add(const Incident& incident, const std::string& anomaly, std::string sentence,
           Ruling ruling);

  std::size_t findings() const { return findings_; }
  std::optional<Verdict> verdict() const;  // Nothing if there was no incident.

 private:
  const RunEvidence& run_;
  Verdict verdict_{};
  std::vector<Symptom> doubts_{};
  std::size_t findings_ = 0;
};

}  // namespace clew
