#include <algorithm>
#include <set>

#include "harness/known_issue.h"
#include "reports/exploration/exploration.h"
#include "reports/exploration/function_list.h"
#include "reports/exploration/sweep_report.h"
#include "reports/results/causes.h"
#include "reports/results/exam.h"
#include "reports/results/tolerated.h"

namespace clew {
namespace {

// Whether `a` is the better example of a cause.
bool is_better(const ExploredFinding& a, const ExploredFinding& b) {
  const auto flaws = [](const ExploredFinding& it) {
    return std::tuple(!it.follows.empty(), it.repeats != true,
                      it.bug_rate.value_or(Rate{}).hits == 0, it.faults);
  };
  return flaws(a) < flaws(b);
}

void add_examples(std::vector<OtherRun>& all, OtherRun first, const std::vector<OtherRun>& others) {
  all.push_back(std::move(first));
  all.insert(all.end(), others.begin(), others.end());
  all.resize(std::min(all.size(), OtherRun::most_kept));
}

void merge_finding(std::vector<ExploredFinding>& all, ExploredFinding finding) {
  ExploredFinding* same = finding_with(all, finding.results, finding.circumstances);
  if (same == nullptr) return all.push_back(std::move(finding));
  if (is_better(finding, *same) &&
      stands_for(identity_of(finding.results), identity_of(same->results)))
    std::swap(finding, *same);
  same->runs += finding.runs;
  // A shard that began after another had ended knows its findings.
  if (finding.is_news()) same->novelty = finding.novelty;
  same->found_after = std::min(same->found_after, finding.found_after);
  add_examples(same->others, {finding.results.sentence, finding.command}, finding.others);
}

void merge_trouble(std::vector<ExploredTrouble>& all, const ExploredTrouble& trouble) {
  const auto same = std::ranges::find(all, trouble.pattern, &ExploredTrouble::pattern);
  if (same == all.end()) return all.push_back(trouble);
  same->runs += trouble.runs;
  same->is_abnormal = same->is_abnormal || trouble.is_abnormal;
  add_examples(same->others, {trouble.text, trouble.command, trouble.folder}, trouble.others);
}

// A run that lacks a gap with a code has filled it. One that lacks another may not have looked.
void unite_gaps(Exploration& all, const std::vector<Untested>& gaps) {
  constexpr std::size_t most_gaps = 200;
  if (!all.untested) all.untested = gaps;
  std::vector<Untested>& known = *all.untested;
  std::erase_if(known, [&](const Untested& gap) {
    return !gap.code.empty() && std::ranges::count(gaps, gap.what, &Untested::what) == 0;
  });
  const auto pattern = [](const Untested& gap) { return text_pattern(gap.what); };
  for (const Untested& gap : gaps)
    if (gap.code.empty() && known.size() < most_gaps &&
        std::ranges::count(known, pattern(gap), pattern) == 0)
      known.push_back(gap);
}

void merge_coverage(Exploration& all, const Exploration& part) {
  for (const Reached& reached : part.situations) {
    const auto same = std::ranges::find(all.situations, reached.name, &Reached::name);
    if (same == all.situations.end())
      all.situations.push_back(reached);
    else
      same->count += reached.count;
  }
  for (const auto& [name, time] : part.reached_after) {
    Nanos& first = all.reached_after.try_emplace(name, time).first->second;
    first = std::min(first, time);
  }
  for (const auto& [fault, count] : part.faults) all.faults[fault] += count;
  if (part.untested) unite_gaps(all, *part.untested);
  all.runs_with_coverage += part.runs_with_coverage;
  for (const auto& [pattern, runs] : part.runs_with_gap) all.runs_with_gap[pattern] += runs;
}

std::uint64_t tries_in(const BuildComparison& comparison) {
  std::uint64_t tries = 0;
  for (const OperationTimes& it : comparison.now) tries += it.tries;
  return tries;
}

// Shards that share a corpus have each other's counts already, so the furthest one stands for all.
void merge_memory(Exploration& all, const Exploration& part) {
  if (all.build.empty()) all.build = part.build;
  if (all.mode.empty()) all.mode = part.mode;
  const auto weight = [](const BuildComparison& it) {
    return std::tuple(!losses_in(it).empty(), !it.is_known, tries_in(it));
  };
  if (weight(part.comparison) >= weight(all.comparison)) all.comparison = part.comparison;
  for (const AbsentFinding& absent : part.absent) {
    const auto same = std::ranges::find(all.absent, absent.cause, &AbsentFinding::cause);
    if (same == all.absent.end())
      all.absent.push_back(absent);
    else if (absent.passes > same->passes)
      *same = absent;
  }
  std::erase_if(all.absent, [&](const AbsentFinding& it) {
    return std::ranges::count(all.findings, it.cause, &ExploredFinding::cause) > 0;
  });
}

}  // namespace

ExploredFinding* finding_with(std::vector<ExploredFinding>& findings, const Results& run,
                              const std::optional<std::string>& circumstances) {
  const FailureIdentity identity = identity_of(run);
  const auto found = std::ranges::find_if(findings, [&](const ExploredFinding& finding) {
    return (!circumstances || finding.circumstances == circumstances) &&
           stands_for(identity_of(finding.results), identity);
  });
  return found == findings.end() ? nullptr : &*found;
}

void merge_gaps(Exploration& all, const std::vector<Untested>& gaps) {
  unite_gaps(all, gaps);
  ++all.runs_with_coverage;
  std::set<std::string> patterns;
  for (const Untested& gap : gaps)
    if (gap.code.empty()) patterns.insert(text_pattern(gap.what));
  for (const Untested& gap : *all.untested)
    if (const std::string pattern = text_pattern(gap.what); patterns.erase(pattern) > 0)
      ++all.runs_with_gap[pattern];
}

std::vector<PartialGap> partial_gaps(const Exploration& exploration) {
  std::vector<PartialGap> partial;
  for (const Untested& gap : exploration.untested.value_or(std::vector<Untested>{}))
    if (const auto runs = exploration.runs_with_gap.find(text_pattern(gap.what));
        runs != exploration.runs_with_gap.end() && runs->second < exploration.runs_with_coverage)
      partial.push_back({gap, runs->second});
  return partial;
}

std::vector<Untested> gaps_of_all_runs(const Exploration& exploration) {
  std::vector<Untested> gaps = exploration.untested.value_or(std::vector<Untested>{});
  for (const PartialGap& it : partial_gaps(exploration)) std::erase(gaps, it.gap);
  return gaps;
}

void merge(Exploration& all, const Exploration& part) {
  all.budget = std::max(all.budget, part.budget);
  all.took = std::max(all.took, part.took);
  all.minimizing = std::max(all.minimizing, part.minimizing);
  all.election = std::max(all.election, part.election);
  all.virtual_time += part.virtual_time;
  all.passed += part.passed;
  all.failed += part.failed;
  all.inconclusive += part.inconclusive;
  all.cut_off += part.cut_off;
  all.operations += part.operations;
  all.elections += part.elections;
  for (const Exploration::Run& run : part.runs)
    if (all.runs.size() < Exploration::most_listed_runs) all.runs.push_back(run);
  for (const ExploredFinding& finding : part.findings) merge_finding(all.findings, finding);
  for (const ExploredTrouble& trouble : part.troubles) merge_trouble(all.troubles, trouble);
  merge_claims(all.claims, part.claims);
  merge_exam(all.exam, part.exam);
  if (all.required_faults.empty()) all.required_faults = part.required_faults;
  for (const auto& [reason, runs] : part.waived) all.waived[reason] += runs;
  merge_tolerated(all.tolerated, part.tolerated);
  merge_coverage(all, part);
  merge_memory(all, part);
  merge(all.code, part.code);
  merge(all.sweep, part.sweep);
  for (const ExploredSource& source : part.sources) {
    auto same = std::ranges::find(all.sources, source.name, &ExploredSource::name);
    if (same == all.sources.end()) same = all.sources.insert(same, {source.name});
    same->rounds += source.rounds;
    same->took += source.took;
  }
}

}  // namespace clew
