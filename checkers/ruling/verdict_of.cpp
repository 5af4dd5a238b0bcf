#include "checkers/ruling/verdict_of.h"

#include <algorithm>
#include <set>

#include "checkers/oracles/log_quote.h"
#include "checkers/ruling/rules.h"
#include "harness/util/text_pattern.h"

namespace clew {
namespace {

// Findings that differ only in what differs from run to run become one.
class FindingList {
 public:
  // Beyond a limit a finding loses its text and its group, so that the list is bounded.
  void add(OracleFinding finding, const Ruling& ruling) {
    constexpr std::size_t most_with_text = 20;
    ++count_;
    Entry entry{.pattern = text_pattern(finding.text), .ruling = ruling};
    finding.text = kept_words(finding.text);
    entry.seen = std::move(finding);
    if (join_alike(entry)) return;
    if (entries_.size() >= most_with_text) {
      entry.seen.text = entry.seen.onset.group = entry.pattern = "";
      if (join_alike(entry)) return;
    }
    const auto place = std::ranges::upper_bound(entries_, entry.rank(), {}, &Entry::rank);
    entries_.insert(place, std::move(entry));
  }

  bool empty() const { return entries_.empty(); }
  const std::string& anomaly() const { return entries_.front().seen.anomaly; }

  void append_violations(std::vector<RuledFinding>& all) const {
    for (const auto& [seen, pattern, ruling] : entries_)
      if (ruling.outcome == Outcome::invalid)
        all.push_back({.anomaly = seen.anomaly,
                       .diagnosis = seen.onset.diagnosis,
                       .at = seen.onset.first_symptom,
                       .op = seen.onset.op,
                       .node = seen.onset.node,
                       .window = {.from = seen.onset.last_good},
                       .group = seen.onset.group,
                       .signature = {.text = seen.text, .diagnosis = seen.onset.diagnosis},
                       .waiver = ruling.waiver,
                       .sentence = seen.sentence});
  }

  std::string reason() const {
    std::string text;
    for (const Entry& entry : entries_) text += (text.empty() ? "" : "; ") + entry.seen.sentence;
    return count_ == entries_.size() ? text
                                     : text + "; " + std::to_string(count_) + " times in all";
  }

  // The earliest of those that count as much as the first.
  Onset onset() const {
    const Entry* first = &entries_.front();
    for (const Entry& it : entries_)
      if (it.counts_like(*first) && it.seen.onset.first_symptom < first->seen.onset.first_symptom)
        first = &it;
    return first->seen.onset;
  }

 private:
  struct Entry {
    OracleFinding seen{};
    std::string pattern{};
    Ruling ruling{};

    // What does not fail the run does not name the verdict.
    int rank() const { return ruling.outcome != Outcome::invalid ? 2 : ruling.waiver ? 1 : 0; }
    bool counts_like(const Entry& other) const {
      return seen.anomaly == other.seen.anomaly &&
             seen.onset.diagnosis == other.seen.onset.diagnosis &&
             ruling.outcome == other.ruling.outcome && ruling.waiver == other.ruling.waiver;
    }
  };

  // It keeps only the words that both have.
  bool join_alike(const Entry& entry) {
    const auto alike = std::ranges::find_if(entries_, [&](const Entry& it) {
      return it.counts_like(entry) && it.pattern == entry.pattern;
    });
    if (alike == entries_.end()) return false;
    alike->seen.text = common_words(alike->seen.text, entry.seen.text);
    return true;
  }

  std::vector<Entry> entries_{};
  std::size_t count_ = 0;
};

void keep_gravest(std::optional<ByPromise>& gravest, const std::optional<ByPromise>& next) {
  if (next && (!gravest || next->outcome > gravest->outcome)) gravest = next;
}

}  // namespace

// An invalid verdict keeps the cause of its doubts, which remain if its violations are waived.
std::optional<Verdict> verdict_of(const Oracle& oracle, std::optional<Observation> observed,
                                  const RunEvidence& run, std::vector<RuledFinding>* found) {
  if (!observed) return std::nullopt;
  Verdict verdict;
  FindingList violations, doubts;
  std::set<std::string> accused;  // Nodes.
  for (OracleFinding& finding : observed->findings) {
    if (finding.is_consequence && accused.contains(finding.onset.node)) continue;
    finding.may_come_from_lost_writes = oracle.fails_if_writes_are_lost();
    finding.claim = oracle.refuted_claim(
        {.anomaly = finding.anomaly, .signature = {.diagnosis = finding.onset.diagnosis}});
    const Ruling ruling = rule_on(finding, run);
    if (!ruling.fault.empty()) finding.sentence += ", after " + ruling.fault;
    verdict.outcome = std::max(verdict.outcome, ruling.outcome);
    // What only a weaker model allows is still something that the check has found.
    if (ruling.outcome == Outcome::invalid || ruling.by_promise) {
      verdict.outcome = Outcome::invalid;
      violations.add(finding, ruling);
      accused.insert(finding.onset.node);
      keep_gravest(verdict.by_promise, ruling.by_promise);
      if (verdict.cause.empty()) verdict.cause = ruling.cause;
    } else if (ruling.outcome == Outcome::unknown) {
      doubts.add(finding, ruling);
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
  const FindingList& shown = violations.empty() ? doubts : violations;
  verdict.reason = shown.reason();
  verdict.onset = shown.onset();
  if (!violations.empty()) verdict.anomaly = violations.anomaly();
  if (found != nullptr) violations.append_violations(*found);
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
