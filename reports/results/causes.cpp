#include "reports/results/causes.h"

#include <algorithm>
#include <functional>
#include <set>

#include "checkers/oracles/log_quote.h"
#include "checkers/oracles/oracle.h"
#include "harness/known_issue.h"
#include "harness/records/diagnoses.h"
#include "harness/util/text.h"
#include "harness/util/text_pattern.h"
#include "reports/results/fingerprint.h"
#include "reports/results/waivers.h"

namespace clew {
namespace {

using FailureSign = FailureIdentity::Sign;

// An oracle may have a diagnosis of its own, which a counterexample can have too.
std::string diagnosed_cause(const RuledFinding& it) {
  return it.signature.text.empty() && oracle_named(it.checker) && !it.diagnosis.empty()
             ? it.diagnosis
             : it.cause;
}

// One line of a server may put any detail after the words that it begins with. Those must agree
// too, since that line may be a logger's, through which many panics pass.
std::string without_details(const std::string& text) {
  constexpr std::size_t first_words = 5;
  const std::size_t message = length_of_site(text);
  if (message == 0) return text;
  std::vector<std::string> words = split_by(std::string_view(text).substr(message), " ");
  const auto is_detail = [](const std::string& word) {  // A pattern has no number but a code.
    return word.find_first_of("0123456789") == std::string::npos;
  };
  if (words.size() > first_words)
    words.erase(std::remove_if(words.begin() + first_words, words.end(), is_detail), words.end());
  return text.substr(0, message) + join(words, " ");
}

bool may_be_same(const FailureSign& one, const FailureSign& other) {
  return have_same_words(one.text, other.text) &&
         (is_covered_by(one.cause, {other.cause}) || is_covered_by(other.cause, {one.cause}));
}

bool shows_leading_sign(const FailureIdentity& run, const FailureIdentity& of) {
  return std::ranges::any_of(of.signs, [&](const FailureSign& sign) {
    return sign.leads && std::ranges::any_of(run.signs, std::bind_front(may_be_same, sign));
  });
}

std::set<std::string> fingerprints_without_faults(const Results& results) {
  std::set<std::string> found;
  for (const std::string& fingerprint : fingerprints(results))
    found.insert(fingerprint.substr(0, fingerprint.rfind(':')));
  return found;
}

bool refutes_only(const Results& failure, std::initializer_list<std::string_view> claims) {
  return std::ranges::all_of(failure.findings, [&](const RuledFinding& it) {
    return it.waiver || (std::ranges::count(claims, it.claim) > 0 && it.anomaly != "says-corrupt" &&
                         it.anomaly != "data-race");
  });
}

}  // namespace

std::vector<std::string> violation_causes(const Results& results) {
  return violation_causes(results, "*");
}

std::vector<std::string> violation_causes(const Results& results, const std::string& fingerprint) {
  std::set<std::string> chosen;
  for (const RuledFinding& violation : results.findings)
    if (fits(fingerprint, violation.signature.fingerprint)) chosen.insert(violation.cause);
  return {chosen.begin(), chosen.end()};
}

bool is_covered_by(const std::string& cause, const std::vector<std::string>& known) {
  return std::ranges::any_of(known, [&](const std::string& other) {
    return cause == other || (cause == missed_write_cause && is_history_diagnosis(other)) ||
           (cause == stale_read_diagnosis && other == missed_write_cause);
  });
}

bool shows_wrong_data(const RuledFinding& finding) {
  return finding.signature.text.empty() && finding.claim != claim_name::progress &&
         finding.claim != claim_name::gray_failures && finding.claim != claim_name::health;
}

bool have_same_words(const std::string& one, const std::string& other) {
  return without_details(one) == without_details(other);
}

FailureIdentity identity_of(const Results& results) {
  std::vector<RuledFinding> all = results.findings;
  if (!is_waived(results)) std::erase_if(all, [](const auto& it) { return it.waiver.has_value(); });
  if (all.empty()) return {};
  // A report from before the load has no time, but the exit quotes it.
  const auto reports_first_exit = [&exit = all.front()](const RuledFinding& it) {
    return exit.checker == "crashes" && it.checker == "server-health" &&
           (it.at - log_polling_lag < exit.at ||
            (!it.signature.text.empty() &&
             has_quoted_part(exit.signature.text, it.signature.text)));
  };
  if (const auto report = std::ranges::find_if(all, reports_first_exit); report != all.end())
    std::rotate(all.begin(), report, report + 1);
  const bool begins_with_data = shows_wrong_data(all.front());
  FailureIdentity identity;
  for (const RuledFinding& violation : all) {
    const bool is_first = identity.signs.empty();
    // That says only that more than ten keys fail.
    if (!is_first && violation.cause == unclassified_anomaly) continue;
    identity.signs.push_back({diagnosed_cause(violation), text_pattern(violation.signature.text),
                              is_first || (begins_with_data && shows_wrong_data(violation))});
  }
  const FailureSign& first = identity.signs.front();
  identity.name =
      (first.cause == missed_write_cause ? all.front().anomaly : first.cause) +
      (first.text.empty() ? ""
                          : ": " + text_pattern(with_readable_log(all.front().signature.text)));
  return identity;
}

bool is_same_failure(const FailureIdentity& one, const FailureIdentity& other) {
  return shows_leading_sign(one, other) && shows_leading_sign(other, one);
}

bool stands_for(const FailureIdentity& example, const FailureIdentity& run) {
  const auto has_graver_diagnosis = [](const FailureIdentity& it) {
    return std::ranges::any_of(it.signs, [](const FailureSign& sign) {
      return is_history_diagnosis(sign.cause) && sign.cause != stale_read_diagnosis;
    });
  };
  return is_same_failure(example, run) &&
         (has_graver_diagnosis(example) || !has_graver_diagnosis(run));
}

bool fail_alike(const Results& one, const Results& other) {
  if (one.outcome != other.outcome) return false;
  if (const FailureIdentity identity = identity_of(one); !identity.signs.empty())
    return is_same_failure(identity, identity_of(other));
  const auto ours = fingerprints_without_faults(one), theirs = fingerprints_without_faults(other);
  return (ours.empty() && theirs.empty()) || std::ranges::find_first_of(ours, theirs) != ours.end();
}

bool may_depend_on_timing(const Results& failure) {
  return refutes_only(failure, {claim_name::progress, claim_name::health});
}

bool has_only_stalls(const Results& failure) {
  return refutes_only(failure, {claim_name::progress});
}

}  // namespace clew
