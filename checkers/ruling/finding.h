#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checkers/verdict.h"
#include "harness/records/incident.h"

namespace clew {

inline constexpr const char* crashed_anomaly = "crashed";
inline constexpr const char* exited_anomaly = "exited";

// Something that a check observed, and that should not happen. Whether the system is to blame is
// not the check's to say: see rules.h.
struct OracleFinding {
  enum class Kind : std::uint8_t {
    wrong_data,      // A response, a replica or a message breaks a rule of safety.
    outage,          // The cluster took no write.
    node_stall,      // One node did not serve, while others did.
    missed_service,  // Something that may need every node: a key, a join, a bare majority.
    incident,        // See `incident`.
    undecided,       // The check could not tell. See `cause`.
  };

  Kind kind = Kind::wrong_data;
  std::string anomaly{};  // Its name as a violation: "no-recovery".
  std::string sentence{};
  Onset onset{.first_symptom = never};
  std::string text{};  // What the server said.

  // When the evidence was complete, if that is not the first symptom. No later fault explains it.
  std::optional<Nanos> proven_at{};
  Nanos from = never, to = never;  // The time in which service was demanded and not given.
  std::string subject{};           // The id of the fault whose own requests went unserved.
  std::vector<std::string> counted_faults{};  // Ids of those that the demand allows for.

  Incident incident{};
  Cause cause{};

  bool may_come_from_lost_writes = false;
  bool is_partial = false;      // In a run that goes on: more of its text is still to come.
  bool is_consequence = false;  // Of any violation that its check has found on the same node.
  bool is_of_history = false;   // A workload's checker found it in what the clients saw.
  std::string claim{};          // That it refutes, where that is known.
  std::optional<ByPromise> by_promise{};  // What the workload's checker says of a weaker model.

  Nanos time() const { return proven_at.value_or(onset.first_symptom); }
  bool lacks_service() const {
    return kind == Kind::outage || kind == Kind::node_stall || kind == Kind::missed_service;
  }
  bool is_incident(std::initializer_list<Incident::Kind> kinds) const {
    return kind == Kind::incident && std::ranges::count(kinds, incident.kind) > 0;
  }
};

inline OracleFinding incident_finding(const Incident& incident, std::string anomaly,
                                      std::string sentence = {}) {
  return {.kind = OracleFinding::Kind::incident,
          .anomaly = std::move(anomaly),
          .sentence = std::move(sentence),
          .onset = {.first_symptom = incident.time, .node = incident.node},
          .text = incident.text,
          .incident = incident};
}

inline OracleFinding undecided_finding(Cause cause, std::string sentence) {
  return {.kind = OracleFinding::Kind::undecided,
          .sentence = std::move(sentence),
          .cause = std::move(cause)};
}

// All that a check of a run returns.
struct Observation {
  std::string summary{};                  // What it looked at: "each of 3 terms had one leader".
  std::vector<OracleFinding> findings{};  // The one that should name the run comes first.

  // For a check that may find any number. Past a limit, one of each kind stands for the rest. It
  // has no time and no text, so no fault and no waiver of particular words can account for it.
  void add(OracleFinding finding) {
    constexpr std::ptrdiff_t most_kept = 20'000;
    if (std::ssize(findings) >= most_kept) {
      if (std::any_of(findings.begin() + most_kept, findings.end(), [&](const OracleFinding& it) {
            return it.anomaly == finding.anomaly && it.incident.kind == finding.incident.kind;
          }))
        return;
      finding.text.clear();
      finding.onset.first_symptom = finding.incident.time = never;
    }
    findings.push_back(std::move(finding));
  }
};

inline Observation observation_of(OracleFinding finding) {
  return {.findings = {std::move(finding)}};
}

}  // namespace clew
