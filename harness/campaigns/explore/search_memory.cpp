#include "harness/campaigns/explore/search_memory.h"

#include <algorithm>

#include "harness/campaigns/explore/tuning.h"
#include "harness/error.h"
#include "harness/util/exit_codes.h"
#include "reports/results/defects.h"
#include "reports/wording.h"

namespace clew::explore {

SearchMemory::SearchMemory(const std::filesystem::path& file, const Subject& subject,
                           RunPlanner& planner, Exploration& exploration, unsigned jobs)
    : file_(file, subject.title()),
      subject_(subject),
      planner_(planner),
      out_(exploration),
      jobs_(jobs) {
  save([this](Corpus& corpus) {
    Corpus::Build own = corpus.build(out_.build);
    if (own.searched.empty()) own.searched = out_.started;
    own.version = out_.system_version;
    build_name_ = own.name();
    out_.comparison.is_known = own.has_reported_loss;
    std::erase_if(corpus.builds, [&](const Corpus::Build& it) { return it.digest == own.digest; });
    if (corpus.builds.size() >= tuning::most_builds) corpus.builds.erase(corpus.builds.begin());
    corpus.builds.push_back(std::move(own));
    before_.findings = corpus.findings;
  });
  retries_.resize(before_.findings.size());
}

void SearchMemory::save(const std::function<void(Corpus&)>& change) {
  file_.update([&](Corpus& corpus) {
    if (change) change(corpus);
    if (corpus.election == Nanos{0} && out_.passed + out_.failed > 0)
      corpus.election = planner_.election();
    election_ = corpus.election;
    corpus.memory.build = corpus.build(out_.build).number;
    planner_.exchange(corpus.memory);
    timed_.add_times(corpus.build(out_.build).times);
    compare(corpus);
  });
  planner_.report(out_);
}

void SearchMemory::compare(const Corpus& corpus) {
  const auto has_enough = [](const OperationTimes& it) {
    return it.tries >= OperationTimes::enough_tries;
  };
  for (const Corpus::Build& build : corpus.builds) {
    if (build.digest == out_.build) return void(out_.comparison.now = build.times);
    if (std::ranges::none_of(build.times, has_enough)) continue;
    out_.comparison.build_before = build.name();
    out_.comparison.before = build.times;
  }
}

bool SearchMemory::has_spent(Nanos spent, int part_of_budget) const {
  return spent * part_of_budget >= out_.budget * jobs_;
}

// Each gets the run that last showed it. Then those that stay away take turns under new seeds,
// since any change of the servers makes that a different run.
std::optional<SearchMemory::Run> SearchMemory::next_retry() {
  std::optional<std::size_t> next;
  for (std::size_t i = 0; i < retries_.size(); ++i) {
    const Corpus::Finding& finding = before_.findings[i];
    const Retries& its = retries_[i];
    const bool is_due = its.runs == 0 ? !has_spent(retrying_, tuning::first_retries_part)
                                      : !has_spent(retrying_, tuning::retries_part) &&
                                            finding.passes + its.passes < finding.passes_needed() &&
                                            its.runs <= 2 * finding.passes_needed();
    if (is_due && !its.is_seen && its.obstacle.empty() &&
        (!next || std::pair(its.runs, finding.is_gone()) <
                      std::pair(retries_[*next].runs, before_.findings[*next].is_gone())))
      next = i;
  }
  if (!next) return std::nullopt;
  const Corpus::Finding& finding = before_.findings[*next];
  Run run{{}, next, retries_[*next].runs++ > 0};
  try {
    run.plan =
        (run.has_new_seed ? finding.likeliest : finding.smallest).parse(subject_.test().nodes);
  } catch (const UsageError& error) {
    retries_[*next].obstacle = error.what();
    return next_retry();
  }
  if (run.has_new_seed) run.plan.seed = planner_.next_seed();
  return run;
}

std::optional<SearchMemory::Run> SearchMemory::next_run(Nanos time_left) {
  if (std::optional<Run> retry = next_retry()) return retry;
  // A slower build also takes longer to time, so then that gets twice as much.
  const int factor = suspects_loss(out_.comparison) ? 2 : 1;
  const bool is_due =
      timed_.lacks(OperationTimes::enough_tries)
          ? !has_spent(timing_ / factor, tuning::first_timing_part)
          : timed_.lacks(UINT64_MAX) && timing_ * tuning::timing_part < out_.took * jobs_;
  if (!is_due || is_timing_ || election_ == Nanos{0}) return std::nullopt;
  is_timing_ = true;
  return Run{planner_.plain_run(timed_, election_, time_left)};
}

void SearchMemory::see_failure(const Results& results) {
  std::vector<Results> failures = later_failures(results);
  failures.push_back(results);
  for (const Results& failure : failures) {
    const FailureIdentity identity = identity_of(failure);
    for (std::size_t i = 0; i < retries_.size(); ++i)
      retries_[i].is_seen |= is_same_failure(before_.findings[i].identity, identity);
  }
}

void SearchMemory::learn(const Run& run, const RunRecord& trial) {
  if (!run.retried) {
    is_timing_ = false;
    timing_ += trial.took;
    return timed_.learn(run.plan.schedule, played_in(trial));
  }
  retrying_ += trial.took;
  Retries& its = retries_[*run.retried];
  if (was_refused(trial)) its.obstacle = trial.message;
  if (trial.results) see_failure(*trial.results);  // Also one that is waived by now.
  if (its.is_seen || !run.has_new_seed || trial.outcome != RunOutcome::passed) return;
  ++its.passes;
  save([&](Corpus& corpus) {
    if (Corpus::Finding* same = corpus.finding_like(before_.findings[*run.retried].identity))
      ++same->passes;
  });
}

const Corpus::Finding* SearchMemory::earlier(const Results& failure) {
  return before_.finding_like(identity_of(failure));
}

Novelty SearchMemory::novelty_of(const Results& failure) {
  const Corpus::Finding* known = earlier(failure);
  if (known == nullptr || !known->is_reported) return Novelty::fresh;
  return known->is_gone() ? Novelty::returned : Novelty::known;
}

void SearchMemory::label(ExploredFinding& finding) {
  const Corpus::Finding* known = earlier(finding.results);
  finding.novelty = novelty_of(finding.results);
  finding.first_seen = known == nullptr ? build_name_ : known->first_seen;
}

void SearchMemory::remember(const Results& failure, const RunPlan& smallest,
                            const RunPlan& likeliest, const RecordedRate& rate) {
  see_failure(failure);
  const Corpus::Finding* known = earlier(failure);
  save([&](Corpus& corpus) {
    const FailureIdentity identity = identity_of(failure);
    Corpus::Finding* kept = corpus.finding_like(identity);
    if (kept == nullptr) {
      if (corpus.findings.size() >= tuning::most_remembered_findings)
        corpus.findings.erase(
            std::ranges::max_element(corpus.findings, {}, &Corpus::Finding::passes));
      kept = &corpus.findings.emplace_back(Corpus::Finding{identity, {}, {}, {}, build_name_});
    }
    // A return stays news until a search has ended with it.
    if (known != nullptr && known->is_gone()) kept->passes = known->passes;
    kept->smallest = StoredPlan::of(smallest);
    kept->last_seen = build_name_;
    if (kept->rate.rate.low() > rate.rate.low()) return;
    kept->likeliest = StoredPlan::of(likeliest);
    kept->rate = rate;
  });
}

void SearchMemory::finish() {
  save([&](Corpus& corpus) {
    for (const ExploredFinding& finding : out_.findings)
      if (Corpus::Finding* kept = corpus.finding_like(identity_of(finding.results))) {
        kept->is_reported = true;
        kept->passes = 0;
      }
    for (std::size_t i = 0; i < retries_.size(); ++i)
      if (Corpus::Finding* kept = corpus.finding_like(before_.findings[i].identity);
          kept != nullptr && retries_[i].is_seen && !before_.findings[i].is_gone())
        kept->passes = 0;
    corpus.build(out_.build).has_reported_loss |= !losses_in(out_.comparison).empty();
  });
  for (std::size_t i = 0; i < retries_.size(); ++i) {
    const Corpus::Finding& finding = before_.findings[i];
    if (retries_[i].is_seen || finding.is_gone()) continue;
    out_.absent.push_back({finding.identity.name, finding.last_seen, finding.is_reported,
                           finding.passes + retries_[i].passes, finding.passes_needed(),
                           retries_[i].obstacle});
  }
}

}  // namespace clew::explore
