#include "reports/results/lead.h"

#include <algorithm>

#include "checkers/oracles/oracle.h"
#include "harness/records/controls.h"
#include "harness/util/text.h"
#include "reports/results/defects.h"
#include "reports/results/fingerprint.h"
#include "reports/results/reigns.h"
#include "reports/results/story.h"
#include "reports/results/waivers.h"
#include "reports/wording.h"

namespace clew {
namespace {

using Findings = std::vector<RuledFinding>;

constexpr const char* is_linearizable_note =
    " This is not a violation of linearizability: the responses that arrived are linearizable.";
constexpr const char* may_be_linearizable_note =
    " Whether the responses that arrived are linearizable is not decided.";

// What the findings do not show.
std::string limiting_note(const Results& results) {
  if (results.workload == replayed_reads_workload)
    return " clew replaced some responses by older ones, to show that this check can fail. That "
           "says nothing against the system.";
  const auto linearizable = std::ranges::find(results.verdicts, "linearizable", &Verdict::checker);
  const auto refutes_it = [](const RuledFinding& finding) {
    const auto oracle = oracle_named(finding.checker);
    return !oracle || oracle->claim() == std::string_view(claim_name::linearizability);
  };
  if (linearizable == results.verdicts.end() || linearizable->outcome == Outcome::invalid ||
      results.ops.total() == 0 || std::ranges::any_of(results.findings, refutes_it))
    return {};
  return linearizable->outcome == Outcome::valid ? is_linearizable_note : may_be_linearizable_note;
}

std::string all_checks(const Results& results, const Findings& findings) {
  const RuledFinding& first = findings.front();
  std::string out = finding_text(results, first);
  for (const RuledFinding& it : results.findings)
    if (it.counterexample == RuledFinding::none && it.anomaly != unclassified_anomaly &&
        (!it.waiver || first.waiver) && out.find(it.sentence) == out.npos && out.size() < 1500)
      out += " " + it.sentence;
  return out + limiting_note(results);
}

// Where `text` has last quoted a check, to the end of that sentence; 0 if it quotes none.
std::size_t end_of_quotes(const Results& results, const std::string& text) {
  std::size_t end = 0;
  const auto look_for = [&](const std::string& words) {
    for (const std::string& quote : {words, with_fault_labels(results, words)})
      if (const std::size_t at = text.rfind(quote); !quote.empty() && at != text.npos)
        end = std::max(end, std::min(text.find(". ", at + quote.size() - 1), text.size() - 1) + 1);
  };
  for (const RuledFinding& it : results.findings)
    if (it.counterexample == RuledFinding::none)
      look_for(it.sentence.substr(0, it.sentence.size() - 1));
  for (const Verdict& verdict : results.verdicts) {
    if (verdict.outcome != Outcome::invalid) continue;
    if (verdict.counterexamples.empty()) look_for(plain(verdict.reason, 900));
    for (const Counterexample& shown : verdict.counterexamples) {
      const std::string sentence = plain(shown.sentence, 600);
      const std::size_t title_end = sentence.find(": ");
      look_for(title_end == sentence.npos ? sentence : sentence.substr(title_end + 2));
    }
  }
  return end;
}

// What Results::sentence says after the findings, such as what the mode promises.
std::string closing_remarks(const Results& results, const Findings& findings) {
  if (const std::string own = all_checks(results, findings); results.sentence.starts_with(own))
    return results.sentence.substr(own.size());
  // It was worded by an earlier release, or the results have been narrowed since.
  const std::string stored = without_note_on_linearizability(results.sentence);
  const std::size_t end = end_of_quotes(results, stored);
  if (end == 0) return stored.empty() ? "" : " " + stored;
  std::string rest = stored.substr(end);
  // Up to 0.6, a sentence about faults and leaders followed that of the counterexample.
  const auto is_next = [&](const std::string& word) { return rest.starts_with(" " + word + " "); };
  if (is_next("During") || is_next("the leader") || std::ranges::any_of(results.nodes, is_next))
    rest.erase(0, std::min(rest.find(". "), rest.size() - 1) + 1);
  return rest;
}

// None if Results::sentence is about something else than a finding.
Findings failing_findings(const Results& results) {
  return results.outcome == Outcome::invalid && !is_waived(results) ? leading_findings(results)
                                                                    : Findings{};
}

}  // namespace

std::string violation_sentence(const Results& results) {
  const Findings findings = leading_findings(results);
  return findings.empty() ? "" : all_checks(results, findings);
}

std::string run_sentence(const Results& results) {
  const Findings findings = failing_findings(results);
  if (findings.empty()) return results.sentence;
  return all_checks(results, findings) + closing_remarks(results, findings);
}

std::string lead_sentence(const Results& results) {
  const Findings findings = failing_findings(results);
  if (findings.empty()) return plain(results.sentence, 2000);
  const RuledFinding& first = findings.front();
  std::string sentence = first.sentence;
  // Hashes only show that replicas differ. A read of a replica names the key and the values.
  for (const RuledFinding& it : other_symptoms(results, first))
    if (first.anomaly == "members-differ" && it.anomaly == "replica-diverged")
      sentence += " " + it.sentence;
  sentence += limiting_note(results) + plain(closing_remarks(results, findings), 2000);
  const std::string role = role_sentence(results, first);
  return role.empty() ? sentence : sentence + " " + role;
}

std::string without_note_on_linearizability(std::string sentence) {
  for (const char* note : {is_linearizable_note, may_be_linearizable_note})
    sentence = replace_all(sentence, note, "");
  return sentence;
}

std::string shown_options(const Results& results, std::size_t limit) {
  std::vector<std::string> words = split_by(results.options, " ");
  std::erase_if(words, [](const std::string& word) { return word.starts_with("--schedule="); });
  return plain(join(words, " "), limit);
}

}  // namespace clew
