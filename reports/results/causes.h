#pragma once

#include <string>
#include <vector>

#include "reports/results/results.h"

namespace clew {

// One bug has many fingerprints: its anomalies and faults differ from run to run. Its cause is what
// stays: the diagnosis where there is one, and otherwise the class of the fingerprint.

// A read lacks a write, and the run does not show why.
inline constexpr const char* missed_write_cause = "missed-write";

// Of all violations; sorted, each once.
std::vector<std::string> violation_causes(const Results& results);
// Of those with this fingerprint. A failed gate or an unknown verdict has none.
std::vector<std::string> violation_causes(const Results& results, const std::string& fingerprint);

// Whether `cause` is no news to somebody who knows of `known`.
bool is_covered_by(const std::string& cause, const std::vector<std::string>& known);

// Whether it is about responses or replicas, and not a crash, a stall or an alarm in a log.
bool shows_wrong_data(const RuledFinding& finding);

// Of two patterns of what servers said.
bool have_same_words(const std::string& one, const std::string& other);

// Logs are polled, so a server's report of its crash may be seen this long after its exit.
inline constexpr Nanos log_polling_lag = std::chrono::seconds(1);

// What decides whether two runs have the same failure: for a search and its shards, minimizing,
// replay and the repetitions of a matrix. A suggested waiver names the same cause and words.
struct FailureIdentity {
  struct Sign {
    std::string cause{};
    std::string text{};  // The pattern of what the server said, or empty.
    // It is the run's first. Wrong data shows in several checks, in any order, so these lead
    // together. A stall or a crash that follows may be a consequence that many bugs share.
    bool leads = false;
  };

  std::string name{};         // Of the first, for people: "panicked: index out of range".
  std::vector<Sign> signs{};  // Empty if nothing was violated.
};

// Waived violations count only if there are no others.
FailureIdentity identity_of(const Results& results);

// Whether each run shows a leading sign of the other.
bool is_same_failure(const FailureIdentity& one, const FailureIdentity& other);

// Whether `example` can stand for `run`: it is the same failure, and hides no graver diagnosis.
bool stands_for(const FailureIdentity& example, const FailureIdentity& run);

// is_same_failure(), also of runs without a violation. Two that pass are alike.
bool fail_alike(const Results& one, const Results& other);

// Whether each violation that is not waived is one of liveness or health, which the simulator's own
// timing can cause in a correct system. Such a failure is confirmed by running it again.
bool may_depend_on_timing(const Results& failure);
// The same of liveness alone. A run rules out its own timing before a stall counts.
bool has_only_stalls(const Results& failure);

}  // namespace clew
