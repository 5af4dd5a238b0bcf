#include "checkers/ruling/verdict_of.h"

#include <algorithm>
#include <set>

#include "checkers/oracles/log_quote.h"
#include "checkers/ruling/rules.h"
#include "harness/util/text_pattern.h"

namespace clew {
namespace {

// Findings that differ only in what differs from run to run are one symptom.
class SymptomList {
 public:
  // Beyond a limit a symptom loses its text and its group, so that the list is bounded and a
  // waiver of particular words or of one group still cannot hide it.
  void add(const OracleFinding& finding, const std::optional<KnownIssue>& waiver = {}) {
    constexpr std::size_t most_with_text = 20;
    ++findings_;
    Group group{{finding.anomaly, kept_words(finding.text), finding.sentence, finding.onset},
                text_pattern(finding.text),
                waiver};
    if (join_alike(group)) return;
    if (groups_.size() >= most_with_text) {
      group.symptom.text = group.symptom.onset.group = group.pattern = "";
      group.waiver.reset();
      if (join_alike(group)) return;
    }
    // What is waived does not name the verdict.
    const auto is_waived = [](const Group& it) { return it.waiver.has_value(); };
    const auto place = is_waived(group) ? groups_.end() : std::ranges::find_if(groups_, is_waived);
    groups_.insert(place, std::move(group));
  }

  bool empty() const { return groups_.empty(); }

  std::vector<Symptom> symptoms() const {
    std::vector<Symptom> all;
    all.reserve(groups_.size());
    for (const Group& group : groups_) all.push_back(group.symptom);
    return all;
  }

  std::string reason() const {
    std::string text;
    for (const Group& group : groups_) text += (text.empty() ? "" : "; ") + group.symptom.sentence;
    return findings_ == groups_.size() ? text
                                       : text + "; " + std::to_string(findings_) + " times in all";
  }

  // The earliest of those that count as much as the first.
  Onset onset() const {
    const Group* first = &groups_.front();
    for (const Group& it : groups_)
      if (it.symptom.anomaly == first->symptom.anomaly && it.waiver == first->waiver &&
          it.symptom.onset.diagnosis == first->symptom.onset.diagnosis &&
          it.symptom.onset.first_symptom < first->symptom.onset.first_symptom)
        first = &it;
    return first->symptom.onset;
  }

 private:
  struct Group {
    Symptom symptom;
    std::string pattern;
    std::optional<KnownIssue> waiver;
  };

  // It keeps only the words that both have.
  bool join_alike(const Group& group) {
    const auto alike = std::ranges::find_if(groups_, [&](const Group& it) {
      return it.symptom.anomaly == group.symptom.anomaly && it.pattern == group.pattern &&
             it.symptom.onset.diagnosis == group.symptom.onset.diagnosis &&
             it.waiver == group.waiver;
    });
    if (alike == groups_.end()) return false;
    alike->symptom.text = common_words(alike->symptom.text, group.symptom.text);
    return true;
  }

  std::vector<Group> groups_{};
  std::size_t findings_ = 0;
};

void keep_gravest(std::optional<ByPromise>& gravest, const std::optional<ByPromise>& next) {
  if (next && (!gravest || next->outcome > gravest->outcome)) gravest = next;
}

// Lost writes allow wrong data. Unless the system promises nothing after a power loss, they do not
// allow two leaders in a term, or a server that cannot start.
std::optional<ByPromise> limit_to_data(const std::optional<ByPromise>& allowed,
                                       const Oracle& oracle, const OracleFinding& finding,
                                       const RunEvidence& run) {
  if (!allowed || allowed->outcome != Outcome::valid || run.promise_with_power) return allowed;
  const std::string_view claim =
      oracle.refuted_claim({.outcome = Outcome::invalid, .anomaly = finding.anomaly});
  using namespace claim_name;
  if (claim == linearizability || claim == durability || claim == convergence) return allowed;
  return ByPromise{Outcome::unknown,
                   "lost writes may explain this, but do not allow it: " + finding.sentence,
                   "after-lost-writes"};
}

}  // namespace

// An invalid verdict keeps the cause of its doubts, which remain if its violations are waived.
std::optional<Verdict> verdict_of(const Oracle& oracle, std::optional<Observation> observed,
                                  const RunEvidence& run) {
  if (!observed) return std::nullopt;
  Verdict verdict;
  SymptomList violations, doubts;
  std::set<std::string> accused;  // Nodes.
  for (OracleFinding& finding : observed->findings) {
    if (finding.is_consequence && accused.contains(finding.onset.node)) continue;
    finding.may_come_from_lost_writes = oracle.fails_if_writes_are_lost();
    const Ruling ruling = rule_on(finding, run);
    if (!ruling.fault.empty()) finding.sentence += ", after " + ruling.fault;
    verdict.outcome = std::max(verdict.outcome, ruling.outcome);
    if (ruling.outcome == Outcome::invalid) {
      violations.add(finding, ruling.waiver);
      accused.insert(finding.onset.node);
      keep_gravest(verdict.by_promise, limit_to_data(ruling.by_promise, oracle, finding, run));
    } else if (ruling.outcome == Outcome::unknown) {
      doubts.add(finding);
      if (!verdict.cause.empty()) continue;
      verdict.cause = ruling.cause;
      if (finding.kind != OracleFinding::Kind::undecided) verdict.cause += ": " + finding.sentence;
    } else if (ruling.rule != requested_stop_rule) {
      const std::string in_common =
          ruling.waiver ? ruling.waiver->reason : text_pattern(with_readable_log(finding.text));
      add_tolerated(verdict.tolerated, {std::string(ruling.rule), in_common, finding.sentence});
    }
  }
  if (verdict.outcome == Outcome::valid) {
    if (observed->summary.empty() && verdict.tolerated.empty()) return std::nullopt;
    verdict.reason =
        observed->summary.empty() ? "a rule tolerates each incident" : observed->summary;
    return verdict;
  }
  const SymptomList& shown = violations.empty() ? doubts : violations;
  verdict.reason = shown.reason();
  verdict.onset = shown.onset();
  verdict.symptoms = violations.symptoms();
  if (!violations.empty()) verdict.anomaly = verdict.symptoms.front().anomaly;
  return verdict;
}

std::optional<Verdict> Oracle::check(const History& history, const RunEvidence& run) const {
  return verdict_of(*this, observe(history, run), run);
}

void add_tolerated(std::vector<Tolerated>& all, Tolerated more) {
  constexpr std::ptrdiff_t most_groups_of_a_rule = 20;
  const auto find_group = [&] {
    return std::ranges::find_if(
        all, [&](const Tolerated& it) { return it.rule == more.rule && it.text == more.text; });
  };
  if (find_group() == all.end() &&
      std::ranges::count(all, more.rule, &Tolerated::rule) >= most_groups_of_a_rule)
    more.text = "*";
  if (const auto group = find_group(); group != all.end()) {
    group->count += more.count;
  } else {
    all.push_back(std::move(more));
  }
}

}  // namespace clew
