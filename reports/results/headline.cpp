#include "reports/results/headline.h"

#include <algorithm>

#include "checkers/oracles/oracle.h"
#include "harness/util/exit_codes.h"
#include "reports/results/waivers.h"

namespace clew {
namespace {

Standing standing(const Results* results, int exit_code) {
  // A violation is never masked, whatever went wrong afterwards.
  if (results != nullptr && results->outcome == Outcome::invalid &&
      (exit_code == exit_violation || !is_waived(*results)))
    return Standing::violation;
  switch (exit_code) {
    case exit_valid: return results != nullptr ? Standing::pass : Standing::error;
    case exit_unknown: return Standing::unknown;
    case exit_gate_failed: return Standing::gate_failed;
    case exit_sigint:
    case exit_sigterm: return Standing::interrupted;
    default: return Standing::error;
  }
}

// Behind a finding that is not waived, one that is does not name the run.
bool names_run(const Results& results, const Verdict& verdict) {
  return has_finding(results, verdict) && (!is_waived(results, verdict) || is_waived(results));
}

bool is_linearizable(const Results& results) {
  const auto is_of = [](const Verdict& it) { return it.checker == "linearizable"; };
  return std::ranges::any_of(results.verdicts, is_of) &&
         std::ranges::all_of(results.verdicts, [&](const Verdict& it) {
           return !is_of(it) || it.outcome == Outcome::valid;
         });
}

// The first broken promise gives its name to the whole.
std::string violation_words(const Results& results) {
  for (const Verdict& verdict : results.verdicts)
    if (verdict.checker == "linearizable" && names_run(results, verdict)) return "NOT LINEARIZABLE";
  for (const Verdict& verdict : results.verdicts) {
    if (!names_run(results, verdict)) continue;
    if (const auto oracle = oracle_named(verdict.checker))
      return std::string(oracle->headline(verdict));
    if (verdict.checker == "key-history") return "REVISIONS DISAGREE";
    break;
  }
  return "INVALID";
}

}  // namespace

std::string_view Headline::mark() const {
  switch (stands) {
    case Standing::pass: return "✓";
    case Standing::violation:
    case Standing::gate_failed: return "✗";
    case Standing::unknown:
    case Standing::interrupted: return "?";
    case Standing::error: break;
  }
  return "!";
}

std::string_view Headline::ascii() const {
  switch (stands) {
    case Standing::pass: return "OK";
    case Standing::violation:
    case Standing::gate_failed: return "FAIL";
    case Standing::unknown: return "UNKNOWN";
    case Standing::interrupted: return "INTERRUPTED";
    case Standing::error: break;
  }
  return "ERROR";
}

std::string_view Headline::style() const {
  switch (stands) {
    case Standing::pass: return "pass";
    case Standing::violation:
    case Standing::gate_failed: return "violation";
    case Standing::unknown:
    case Standing::interrupted: return "unknown";
    case Standing::error: break;
  }
  return "error";
}

std::string_view Headline::name() const {
  switch (stands) {
    case Standing::pass: return "valid";
    case Standing::violation: return "violation";
    case Standing::gate_failed: return "gate";
    case Standing::unknown: return "unknown";
    case Standing::interrupted: return "interrupted";
    case Standing::error: break;
  }
  return "error";
}

Headline headline(const Results* results, int exit_code) {
  Headline out{.stands = standing(results, exit_code)};
  if (out.stands == Standing::pass && has_waived_findings(*results)) {
    out.words = "KNOWN ISSUES ONLY";
    return out;
  }
  switch (out.stands) {
    case Standing::pass:
      out.words = std::any_of(results->verdicts.begin(), results->verdicts.end(),
                              [](const Verdict& verdict) { return verdict.by_promise.has_value(); })
                      ? "AS PROMISED"
                  : is_linearizable(*results) ? "LINEARIZABLE"
                                              : "VALID";
      break;
    case Standing::violation: out.words = violation_words(*results); break;
    case Standing::gate_failed: out.words = "GATE FAILED"; break;
    case Standing::unknown: out.words = "UNKNOWN"; break;
    case Standing::interrupted: out.words = "INTERRUPTED"; break;
    case Standing::error: out.words = "RUN ERROR"; break;
  }
  return out;
}

Headline headline(const Results& results) { return headline(&results, results.exit_code); }

}  // namespace clew
