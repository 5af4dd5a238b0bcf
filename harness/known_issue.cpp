#include "harness/known_issue.h"

#include <algorithm>
#include <cstring>

#include "harness/records/diagnoses.h"
#include "harness/util/text.h"

namespace clew {
namespace {

constexpr std::string_view before_site = "in ", after_site = ": ";

bool is_ascii_word(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

// Letters, digits and what else cannot be mistaken for a separator.
std::string fingerprint_part(std::string_view text) {
  std::string out;
  for (const char c : text.substr(0, 60))
    out += is_ascii_word(c) || c == '+' || c == '.' || c == '_' ? c : '-';
  return out.empty() ? "-" : out;
}

// A pattern without a group fits any; see in_group().
bool fingerprint_fits(std::string_view pattern, std::string_view fingerprint) {
  const bool names_group = pattern.find('@') != pattern.npos;
  return fits(pattern, names_group ? fingerprint : fingerprint.substr(0, fingerprint.find('@')));
}

// A lost write also shows as a stale read or a double CAS, and is not what somebody meant by those.
bool is_graver_than_named(const KnownIssue& issue, const FindingSignature& finding) {
  const auto names = [&](std::string_view anomaly) {
    return issue.fingerprint.find(anomaly) != std::string::npos;
  };
  return (std::ranges::any_of(old_read_anomalies, names) || names("double-cas")) &&
         is_history_diagnosis(finding.diagnosis) && finding.diagnosis != stale_read_diagnosis;
}

}  // namespace

bool KnownIssue::is_for_options(const std::string& of_run) const {
  return std::ranges::all_of(split_by(options, " "), [&](const std::string& word) {
    return word.empty() || (" " + of_run + " ").find(" " + word + " ") != std::string::npos;
  });
}

void add_default_waivers(std::vector<KnownIssue>& issues, const std::vector<KnownIssue>& defaults,
                         const std::string& version) {
  for (const KnownIssue& issue : defaults) {
    std::erase_if(issues, [&](const KnownIssue& it) {
      return it.fingerprint == issue.fingerprint && it.reason == issue.reason;
    });
    // An upgrade has several versions.
    const auto has_bug = [&](const std::string& word) {
      return word.find_first_of("0123456789") == 0 &&
             ::strverscmp(word.c_str(), issue.last_version.c_str()) <= 0;
    };
    if (issue.last_version.empty() || std::ranges::any_of(split_by(version, " "), has_bug))
      issues.push_back(issue);
  }
}

std::string fingerprint_of(std::string_view system, std::string_view workload,
                           std::string_view model, std::string_view anomaly,
                           std::string_view faults) {
  std::string out = fingerprint_part(system);
  for (const std::string_view part : {workload, model, anomaly, faults})
    out.append(":").append(fingerprint_part(part));
  return out;
}

std::string words_with_site(std::string_view words, std::string_view site) {
  return kept_words(std::string(before_site).append(site).append(after_site).append(words));
}

std::size_t length_of_site(std::string_view text) {
  const std::size_t end = text.find(after_site);
  return text.starts_with(before_site) && end != text.npos ? end + after_site.size() : 0;
}

const KnownIssue* issue_matching(const std::vector<KnownIssue>& issues,
                                 const FindingSignature& finding) {
  const auto found = std::ranges::find_if(issues, [&](const KnownIssue& issue) {
    return fingerprint_fits(issue.fingerprint, finding.fingerprint) &&
           (!issue.after_removal || finding.follows_removal) &&
           has_quoted_part(finding.text, issue.text) &&
           (issue.diagnosis.empty() ? !is_graver_than_named(issue, finding)
                                    : issue.diagnosis == finding.diagnosis);
  });
  return found == issues.end() ? nullptr : &*found;
}

const KnownIssue* Waivers::that_may_match(const FindingSignature& finding, bool is_partial) const {
  const auto found = std::ranges::find_if(issues, [&](KnownIssue anywhere) {
    if (is_partial) return !anywhere.after_removal || finding.follows_removal;
    if (const std::size_t length = length_of_site(anywhere.text); length > 0)
      anywhere.text.erase(0, length - after_site.size());
    return issue_matching({anywhere}, finding) != nullptr;
  });
  return found == issues.end() ? nullptr : &*found;
}

bool Waivers::may_waive_stall() const {
  return std::ranges::any_of(issues, [](const KnownIssue& issue) { return issue.text.empty(); });
}

bool Waivers::may_waive_history() const {
  const std::string start = fingerprint_part(system) + ":" + fingerprint_part(workload) + ":";
  return std::ranges::any_of(issues, [&](const KnownIssue& issue) {
    // A counterexample has no text, and its fingerprint ends with faults or "quiet".
    if (!issue.text.empty() ||
        (!issue.diagnosis.empty() && !is_history_diagnosis(issue.diagnosis)) ||
        issue.fingerprint.substr(0, issue.fingerprint.find('@')).ends_with(":-"))
      return false;
    const std::string literal = issue.fingerprint.substr(0, issue.fingerprint.find('*'));
    return literal.starts_with(start) || start.starts_with(literal);
  });
}

}  // namespace clew
