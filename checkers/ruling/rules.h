#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "checkers/oracles/oracle.h"
#include "checkers/ruling/finding.h"

namespace clew {

// The one place that decides what a finding means. It is a violation, unless the first rule that
// applies tolerates it or makes it unknown. A known issue may then waive it.

// Why a rule applies.
struct Grounds {
  std::string why{};    // Of a rule that makes it unknown; stands in the middle of a sentence.
  std::string fault{};  // The id of the fault that explains it, or may.
  std::string code{};   // The cause's, where that is not the rule's id.
};
using RuleTest = std::optional<Grounds> (*)(const OracleFinding&, const RunEvidence&);

struct VerdictRule {
  std::string_view id;  // Results and known issues have it, so it never changes.
  Outcome outcome;      // Valid: it tolerates the finding. Invalid: no later rule may.
  RuleTest test;
  std::string_view summary;  // What it applies to, for the manual.
};
std::span<const VerdictRule> rules();  // In the order in which they are tried.

// What this rule tolerates is routine, and so is not listed.
inline constexpr std::string_view requested_stop_rule = "requested-stop";
// It tolerates an unknown that a known issue waives.
inline constexpr std::string_view known_issue_rule = "known-issue";
// The two by which --expect promised sets aside what a weaker model allows, or may allow.
inline constexpr std::string_view weaker_model_rule = "weaker-model",
                                  open_weaker_model_rule = "weaker-model-undecided";
// A control makes a correct system fail on purpose. Its schedule has a fault with this id.
inline constexpr std::string_view control_rule = "control";

struct Ruling {
  Outcome outcome = Outcome::invalid;
  std::string_view rule{};  // Empty for most violations.
  Cause cause{};            // Of unknown.
  std::string fault{};      // See Grounds.
  std::optional<KnownIssue> waiver{};
  std::optional<ByPromise> by_promise{};  // Of a violation, where the system promised less.

  // Whether nothing at all speaks for the system.
  bool fails_run() const {
    return outcome == Outcome::invalid && !waiver &&
           (!by_promise || by_promise->outcome == Outcome::invalid);
  }
};

Ruling rule_on(const OracleFinding& finding, const RunEvidence& run);

// A run had too little time, load or memory to show a claim. Nothing abnormal has happened in it.
inline constexpr const char* not_shown_code = "not-shown";
bool is_lack_of_evidence(const Cause& cause);

}  // namespace clew
