#include "reports/results/waivers.h"

#include <algorithm>
#include <array>
#include <ctime>

#include "checkers/oracles/oracle.h"
#include "checkers/ruling/rules.h"
#include "harness/finding_in_group.h"
#include "harness/io/toml_file.h"
#include "harness/records/controls.h"
#include "harness/records/diagnoses.h"
#include "harness/util/exit_codes.h"
#include "harness/util/lasting_pattern.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "harness/value.h"
#include "reports/results/defects.h"
#include "reports/wording.h"

namespace clew {
namespace {

constexpr std::size_t most_listed_waivers = 10;

// Empty if `started` is no UTC stamp.
std::string suggested_expiry(const std::string& started) {
  constexpr int days = 90;
  std::tm day{};
  if (::strptime(started.c_str(), "%Y%m%d", &day) == nullptr) return {};
  day.tm_mday += days;
  ::timegm(&day);  // Normalizes it.
  std::array<char, 32> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%Y-%m-%d", &day)};
}

std::string toml_assignment(const std::string& key, const std::string& text) {
  return key + " = " + toml_string(text);
}

// A diagnosis stands for all anomalies and models in which the bug shows.
FindingSignature in_any_form(FindingSignature finding) {
  finding.follows_removal = false;
  finding.text = lasting_pattern(finding.text);
  if (std::string& print = finding.fingerprint; is_history_diagnosis(finding.diagnosis))
    print = print.substr(0, print.find(':', print.find(':') + 1)) + ":*";
  return finding;
}

// A run that ends at a read of old data cannot show whether the write would have come back.
bool may_be_stale_or_lost(const Results& results, const RuledFinding& violation) {
  return violation.checker == "linearizable" && violation.signature.diagnosis.empty() &&
         is_old_read(violation.anomaly) &&
         std::ranges::count(results.verdicts, completion_checker, &Verdict::checker) > 0;
}

bool has_waiver(const RuledFinding& finding) { return finding.waiver.has_value(); }

}  // namespace

bool matches(const KnownIssue& issue, const RuledFinding& finding) {
  return issue_matching({issue}, in_group(finding.signature, finding.group)) != nullptr;
}

void waive(Results& results, const std::vector<KnownIssue>& issues) {
  for (RuledFinding& finding : results.findings)
    for (const KnownIssue& issue : issues)
      if (!finding.waiver && matches(issue, finding)) finding.waiver = issue;
  group_by_defect(results);
}

bool is_waived(const Results& results, const Verdict& verdict) {
  return has_finding(results, verdict) &&
         std::ranges::all_of(results.findings, [&](const RuledFinding& it) {
           return it.waiver || &results.verdicts[it.check] != &verdict;
         });
}

bool is_waived(const Results& results) {
  return results.outcome == Outcome::invalid && !results.findings.empty() &&
         std::ranges::all_of(results.findings, has_waiver);
}

bool has_waived_findings(const Results& results) {
  return std::ranges::count(results.tolerated, known_issue_rule, &Tolerated::rule) > 0 ||
         std::ranges::any_of(results.verdicts,
                             [&](const Verdict& verdict) { return is_waived(results, verdict); });
}

bool may_be_waived_in_full(const Results& results) {
  const auto may_get_waiver = [&](RuledFinding finding) {
    if (finding.waiver) return true;
    if (finding.checker != "linearizable" || !finding.signature.diagnosis.empty()) return false;
    return std::ranges::any_of(history_diagnoses, [&](std::string_view diagnosis) {
      finding.signature.diagnosis = diagnosis;
      return std::ranges::any_of(results.known_issues,
                                 [&](const KnownIssue& it) { return matches(it, finding); });
    });
  };
  return results.outcome == Outcome::invalid && !is_waived(results) &&
         std::ranges::all_of(results.findings, may_get_waiver);
}

bool was_ended_by_known_issue(const Results& results) {
  const auto follows_from_end = [&](const Verdict& it) {
    if (it.checker == completion_checker) return it.cause.find(ended_by_finding) != Cause::npos;
    return it.cause.empty() || it.cause.is(cause_code::no_final_reads) ||
           it.cause.is(cause_code::vacuous) || it.cause.is(not_shown_code);
  };
  return results.exit_code == exit_unknown && results.cause.is(cause_code::incomplete_run) &&
         has_waived_findings(results) && std::ranges::all_of(results.findings, has_waiver) &&
         std::ranges::all_of(results.verdicts, follows_from_end);
}

std::string waiver_reasons(const Results& results) {
  std::vector<std::string> reasons;
  for (const RuledFinding& it : results.findings)
    if (it.waiver && !contains(reasons, it.waiver->reason)) reasons.push_back(it.waiver->reason);
  for (const Tolerated& it : results.tolerated)
    if (it.rule == known_issue_rule && !contains(reasons, it.text)) reasons.push_back(it.text);
  return plain(join(reasons, ", "), 300);
}

std::vector<std::string> waived_sentences(const Results& results) {
  std::vector<std::string> sentences;
  std::vector<KnownIssue> named;
  std::size_t count = 0;
  for (const RuledFinding& it : leading_findings(results)) {
    if (!it.waiver) continue;
    ++count;
    if (named.size() == most_listed_waivers || std::ranges::count(named, *it.waiver) > 0) continue;
    named.push_back(*it.waiver);
    const std::string reason = plain(it.waiver->reason, 200), seen = plain(it.sentence, 600);
    sentences.push_back(reason.find('(') == std::string::npos
                            ? "Waived as known (" + reason + "): " + seen
                            : "Waived as known, " + reason + ": " + seen);
  }
  if (count > named.size())
    sentences.push_back("results.json has " + counted(count - named.size(), "more waived finding") +
                        ".");
  return sentences;
}

std::vector<std::string> suggested_waivers(const Results& results) {
  std::vector<std::string> lines;
  if (results.system.empty()) return lines;  // A history from elsewhere has no file for them.
  const std::string expires = suggested_expiry(results.started);
  std::vector<FindingSignature> listed;
  for (const RuledFinding& violation : results.findings) {
    if (violation.rule == control_rule || results.workload == replayed_reads_workload) continue;
    FindingSignature finding = violation.signature;
    const bool is_undecided = may_be_stale_or_lost(results, violation);
    if (is_undecided) finding.diagnosis = stale_read_diagnosis;
    finding = in_any_form(finding);
    // The same bug shows under other faults, too.
    if (std::string& print = finding.fingerprint; !print.ends_with(":-"))
      print = print.substr(0, print.rfind(':')) + ":*";
    if (violation.waiver || std::ranges::count(listed, finding) > 0) continue;
    listed.push_back(finding);
    if (listed.size() > most_listed_waivers) continue;
    if (is_undecided)
      lines.emplace_back(
          "# This run ended too soon to rule out a lost write, which is not waived.");
    if (finding.text.starts_with(no_reason_logged))
      lines.emplace_back("# This waives every crash by that signal that logs no reason.");
    lines.emplace_back("[[known_issue]]");
    lines.push_back(toml_assignment("fingerprint", finding.fingerprint));
    if (!finding.text.empty()) lines.push_back(toml_assignment("text", finding.text));
    if (!finding.diagnosis.empty())
      lines.push_back(toml_assignment("diagnosis", finding.diagnosis));
    // The same diagnosis in another mode is another bug.
    if (const std::string mode = results.mode.value_or(results.options);
        is_history_diagnosis(finding.diagnosis) && !mode.empty())
      lines.push_back(toml_assignment("options", mode));
    lines.push_back(toml_assignment("reason", "TODO"));
    if (!expires.empty()) lines.push_back("expires = " + expires);
  }
  if (listed.size() > most_listed_waivers)
    lines.push_back("# results.json has " +
                    counted(listed.size() - most_listed_waivers, "more finding"));
  return lines;
}

}  // namespace clew
