#include "reports/results/defects.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "checkers/oracles/log_quote.h"
#include "checkers/oracles/oracle.h"
#include "harness/util/lasting_pattern.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "harness/util/text_pattern.h"
#include "reports/results/causes.h"
#include "reports/results/fingerprint.h"
#include "reports/wording.h"

namespace clew {
namespace {

// A crash may take seconds to dump its state before the process ends.
constexpr Nanos longest_dump = std::chrono::seconds(15);

bool has_words(const RuledFinding& it) { return !it.signature.text.empty(); }
bool is_exit(const RuledFinding& it) { return it.checker == "crashes"; }

bool is_in_copy(const RuledFinding& it) {
  const auto oracle = oracle_named(it.checker);
  return oracle && !oracle->setting().empty();
}

// One crash can write several lines.
bool are_at_one_moment(const RuledFinding& one, const RuledFinding& other) {
  if (one.node != other.node || one.at == never || other.at == never || is_in_copy(one) ||
      is_in_copy(other))
    return false;
  const Nanos later = one.at - other.at;
  return std::chrono::abs(later) < log_polling_lag ||
         (is_exit(one) && !is_exit(other) && later > Nanos{0} && later < longest_dump);
}

// An exit quotes the server's last words before its ending, and a structured logger panics with the
// message that it has just logged.
bool repeats_words(const RuledFinding& one, const RuledFinding& other) {
  const std::string &text = one.signature.text, &said = other.signature.text;
  const std::size_t ending = other.checker == "server-health" ? said.size() : said.rfind("; ");
  if (ending == std::string::npos) return false;
  const std::string message = lasting_pattern(split_by(said.substr(0, ending), "; ").back());
  if (one.checker != other.checker && !message.empty() && has_quoted_part(text, message))
    return true;
  const std::string logged = with_readable_log(said);
  return logged != said && text_pattern(text) == text_pattern("panic: " + logged);
}

// Where a long quote is cut depends on the paths in it, and so on the run's folder.
bool is_cut_from(const std::string& cut, const std::string& whole) {
  constexpr std::size_t shortest_cut_quote = 200;
  return cut.size() >= shortest_cut_quote && text_pattern(whole).starts_with(text_pattern(cut));
}

bool say_the_same(const RuledFinding& one, const RuledFinding& other) {
  const std::string &ours = one.signature.text, &theirs = other.signature.text;
  return have_same_words(text_pattern(ours), text_pattern(theirs)) || is_cut_from(ours, theirs) ||
         is_cut_from(theirs, ours) || repeats_words(one, other) || repeats_words(other, one);
}

// Within one run.
bool is_same_defect(const RuledFinding& one, const RuledFinding& other) {
  if (!has_words(one) || !has_words(other)) return shows_wrong_data(one) && shows_wrong_data(other);
  return say_the_same(one, other) || are_at_one_moment(one, other) || are_at_one_moment(other, one);
}

// The least stands for its defect. Each verdict has its gravest counterexample first.
auto rank_as_example(const RuledFinding& it) {
  const bool has_counterexample = it.counterexample != RuledFinding::none;
  return std::tuple(!has_counterexample, has_counterexample ? it.check : 0, it.counterexample,
                    !has_words(it) && !shows_wrong_data(it), is_in_copy(it), is_exit(it), it.at);
}

int place_of(const RuledFinding& leading, const Results& results) {
  const auto found = std::ranges::find_if(results.findings, [&](const RuledFinding& it) {
    return it.symptom_of == RuledFinding::none && it.check == leading.check &&
           it.counterexample == leading.counterexample && it.signature == leading.signature &&
           it.at == leading.at;
  });
  return static_cast<int>(found - results.findings.begin());
}

}  // namespace

void group_by_defect(Results& results) {
  std::vector<RuledFinding>& all = results.findings;  // The earliest first.
  std::vector<std::size_t> defects(all.size());       // The first finding of each one's defect.
  for (std::size_t i = 0; i < all.size(); ++i) {
    const bool is_stall = !has_words(all[i]) && !shows_wrong_data(all[i]);
    defects[i] = i;
    for (std::size_t k = 0; k < all.size() && defects[i] == i; ++k) {
      // A stall is dated by the last success, which may come just before the crash that began it.
      const bool is_before = k < i || (is_stall && has_words(all[k]) && all[k].at != never &&
                                       all[k].at - all[i].at < log_polling_lag);
      if (k != i && is_before && all[k].waiver == all[i].waiver &&
          (is_stall || is_same_defect(all[i], all[k])))
        defects[i] = k;
    }
  }
  for (std::size_t& defect : defects)
    while (defects[defect] != defect) defect = defects[defect];
  std::map<std::size_t, std::size_t> examples;
  for (std::size_t i = 0; i < all.size(); ++i)
    if (std::size_t& best = examples.try_emplace(defects[i], i).first->second;
        rank_as_example(all[i]) < rank_as_example(all[best]))
      best = i;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const std::size_t example = examples[defects[i]];
    all[i].symptom_of = example == i ? RuledFinding::none : static_cast<int>(example);
  }
}

bool may_be_one_defect(const RuledFinding& one, const RuledFinding& other) {
  if (has_words(one) || has_words(other))
    return has_words(one) && has_words(other) && say_the_same(one, other);
  return is_covered_by(one.cause, {other.cause}) || is_covered_by(other.cause, {one.cause});
}

std::string defect_sentence(const RuledFinding& leading) {
  if (leading.counterexample != RuledFinding::none) return leading.sentence;
  return capitalized(leading.name) + ": " +
         (has_words(leading)
              ? plain(text_pattern(with_readable_log(leading.signature.text)), 400) + "."
              : leading.sentence);
}

std::vector<RuledFinding> leading_findings(const Results& results) {
  std::vector<RuledFinding> leading;
  for (const RuledFinding& it : results.findings)
    if (it.symptom_of == RuledFinding::none) leading.push_back(it);
  std::ranges::stable_sort(leading, {}, [](const RuledFinding& it) {
    return std::pair(it.waiver.has_value(), it.counterexample == RuledFinding::none);
  });
  return leading;
}

std::vector<RuledFinding> other_symptoms(const Results& results, const RuledFinding& leading) {
  const int place = place_of(leading, results);
  std::vector<RuledFinding> others;
  for (const RuledFinding& it : results.findings)
    if (it.symptom_of == place && it.anomaly != unclassified_anomaly &&
        (it.name != leading.name || it.checker != leading.checker) &&
        std::ranges::count(others, it.name, &RuledFinding::name) == 0)
      others.push_back(it);
  return others;
}

std::string other_symptoms_sentence(const Results& results, const RuledFinding& leading) {
  std::vector<std::string> parts;
  for (const RuledFinding& it : other_symptoms(results, leading))
    parts.push_back(it.name + place_and_time(it));
  return parts.empty() ? "" : "Other symptoms: " + join(parts, "; ") + ".";
}

Results narrowed_to(const Results& results, const RuledFinding& leading) {
  const int place = place_of(leading, results);
  Results narrow = results;
  narrow.verdicts.clear();
  narrow.findings.clear();
  narrow.sentence = leading.sentence;
  std::map<std::size_t, std::size_t> checks;
  for (int i = 0; RuledFinding finding : results.findings) {
    if (i++ != place && finding.symptom_of != place) continue;
    const auto [check, is_new] = checks.try_emplace(finding.check, narrow.verdicts.size());
    if (is_new) {
      Verdict& verdict = narrow.verdicts.emplace_back(results.verdicts.at(finding.check));
      if (has_words(finding)) {
        verdict.anomaly = finding.anomaly;
        verdict.reason = finding.sentence.substr(0, finding.sentence.size() - 1);
      }
    }
    finding.check = check->second;
    narrow.findings.push_back(std::move(finding));
  }
  if (!shows_wrong_data(leading)) {
    narrow.lost_writes.reset();
    narrow.stale_keys.clear();
  }
  group_by_defect(narrow);
  return narrow;
}

std::vector<Results> later_failures(const Results& results) {
  const FailureIdentity first = identity_of(results);
  std::vector<Results> all;
  for (const RuledFinding& finding : results.findings) {
    if (finding.symptom_of != RuledFinding::none || finding.waiver ||
        (!has_words(finding) && !shows_wrong_data(finding)))
      continue;
    Results narrow = narrowed_to(results, finding);
    // A stall that follows both would make it look like the first failure.
    std::erase_if(narrow.findings,
                  [](const auto& it) { return !has_words(it) && !shows_wrong_data(it); });
    group_by_defect(narrow);
    if (!is_same_failure(identity_of(narrow), first)) all.push_back(std::move(narrow));
  }
  return all;
}

}  // namespace clew
