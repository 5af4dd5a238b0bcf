#include "reports/results/later_failures.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "checkers/oracles/log_quote.h"
#include "harness/util/text_pattern.h"
#include "reports/results/causes.h"
#include "reports/results/fingerprint.h"
#include "reports/results/waivers.h"

namespace clew {
namespace {

// What a server said, or how it ended.
struct QuotedSymptom {
  const Verdict* verdict;
  const Symptom* symptom;

  // A report comes before its exit.
  Nanos order() const {
    const Nanos at = symptom->onset.first_symptom;
    return is_exit() ? at : at - log_polling_lag;
  }
  bool is_exit() const { return verdict->checker == "crashes"; }
};

// One crash can write several lines, and take seconds to dump its state before it exits.
bool is_part_of(const QuotedSymptom& later, const QuotedSymptom& earlier) {
  const Onset &first = earlier.symptom->onset, &second = later.symptom->onset;
  return first.node == second.node &&
         ((later.is_exit() && !earlier.is_exit()) ||
          second.first_symptom - first.first_symptom < log_polling_lag);
}

bool quotes(const QuotedSymptom& exit, const QuotedSymptom& report) {
  return exit.is_exit() && !report.is_exit() &&
         has_quoted_part(exit.symptom->text, report.symptom->text);
}

// A structured logger panics with the message that it has just logged.
bool repeats_message(const QuotedSymptom& later, const QuotedSymptom& earlier) {
  const std::string message = with_readable_log(earlier.symptom->text);
  return message != earlier.symptom->text &&
         text_pattern(later.symptom->text) == text_pattern("panic: " + message);
}

std::vector<QuotedSymptom> separate_crashes(const Results& results) {
  std::vector<QuotedSymptom> all, separate;
  for (const Verdict& verdict : results.verdicts)
    for (const Symptom& symptom : verdict.symptoms)
      if (!symptom.text.empty() && counted_outcome(results, verdict) == Outcome::invalid)
        all.push_back({&verdict, &symptom});
  std::ranges::stable_sort(all, {}, &QuotedSymptom::order);
  for (auto it = all.begin(); it != all.end(); ++it)
    if (std::none_of(all.begin(), it, std::bind_front(is_part_of, *it)) &&
        std::none_of(all.begin(), it, std::bind_front(repeats_message, *it)) &&
        std::ranges::none_of(all, std::bind_front(quotes, *it)))
      separate.push_back(*it);
  return separate;
}

Results with_only(Results results, const QuotedSymptom& crash) {
  Verdict verdict = *crash.verdict;
  verdict.symptoms = {*crash.symptom};
  verdict.anomaly = crash.symptom->anomaly;
  verdict.reason = crash.symptom->sentence;
  results.sentence = verdict.reason + ".";
  results.verdicts = {std::move(verdict)};
  results.findings.clear();
  results.lost_writes.reset();
  results.stale_keys.clear();
  return results;
}

Results with_only_wrong_data(Results results) {
  std::vector<Violation> all = violations(results);
  std::erase_if(all, [&](const Violation& it) {
    return !shows_wrong_data(results, it) || waiver_of(results, it) != nullptr;
  });
  const auto is_other = [&](const auto& it) {
    return std::ranges::count(all, it.checker, &Violation::checker) == 0;
  };
  std::erase_if(results.verdicts, is_other);
  std::erase_if(results.findings, is_other);
  if (!all.empty()) results.sentence = std::ranges::min(all, {}, &Violation::at).sentence;
  return results;
}

}  // namespace

std::vector<Results> later_failures(const Results& results) {
  std::vector<Results> all;
  for (const QuotedSymptom& crash : separate_crashes(results))
    all.push_back(with_only(results, crash));
  all.push_back(with_only_wrong_data(results));
  const FailureIdentity first = identity_of(results);
  std::erase_if(all, [&](const Results& it) {
    return it.verdicts.empty() || is_waived(it) || is_same_failure(identity_of(it), first);
  });
  return all;
}

}  // namespace clew
