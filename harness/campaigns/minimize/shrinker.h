#pragma once

#include <map>
#include <optional>
#include <vector>

#include "harness/campaigns/minimize/episodes.h"
#include "harness/campaigns/minimize/trial.h"
#include "reports/results/wilson.h"

namespace clew {

// A plan to try, and the number by which its result is reported back.
struct Proposal {
  RunPlan plan{};
  std::size_t number = 0;
};

struct TrialSetting {
  bool is_deterministic = false;  // Then one failure is a run that anybody can repeat.
  bool is_first_known = false;    // The first plan itself has failed, not just a run like it.
  Nanos election = std::chrono::seconds(1);
};

// Proposes smaller plans that may fail in the same way. Several may be tried at once.
//
// Runs are expensive, and a smaller plan is another run, in which a race may not come back. So one
// pass does not rule a candidate out, as it would in delta debugging. Each run goes to the
// candidate that promises most for its cost:
//
//   worth = chance that it fails * log(size now / its size) / (its episodes + 1)
//
// The logarithm makes one cut to a quarter worth two halvings, and the episodes stand for the
// length of the run. Each pass lowers a candidate's priority, until it has used up its misses. A
// candidate that fails becomes the best plan, and all candidates are listed anew.
class PlanShrinker {
 public:
  struct Step {
    FailedPlan failure{};
    Rate rate{};  // Up to its acceptance, so too high.
  };

  PlanShrinker(FailedPlan first, TrialSetting setting);

  // It comes before all other candidates, and like them counts only if it fails.
  void try_first(RunPlan plan);
  std::optional<Proposal> next();  // Nothing once each candidate has had its runs.
  void see(std::size_t number, const Trial& trial);
  // Each is smaller than the one before. Empty until a plan is known to fail.
  const std::vector<Step>& accepted() const { return accepted_; }

 private:
  struct Candidate {
    RunPlan plan{};
    Episodes episodes{};
    double worth = 0;  // Of its first run: what it would save, how likely, for what it costs.
    std::uint64_t needed_hits = 1, most_misses = 0;
    Rate rate{};            // Runs under way count as misses.
    std::string outline{};  // Empty for a prefix of the best plan.
  };

  const FailedPlan& best() const { return accepted_.empty() ? first_ : accepted_.back().failure; }
  void list_candidates();
  void add_prefixes(const Episodes& all);
  void add_fewer_episodes(const Episodes& all);
  void add_fewer_faults(const Episodes& all);
  void add_fewer_places(const Episodes& all);
  void add_smaller_runs(const Episodes& all);
  void add(const Episodes& episodes, double chance);
  void add(RunPlan plan, const Episodes& episodes, double gain);
  RunPlan varied(const Candidate& candidate) const;

  const FailedPlan first_;
  const TrialSetting setting_;
  std::vector<Step> accepted_{};
  std::map<std::size_t, Candidate> candidates_{};
  std::map<std::string, std::uint64_t> misses_{};  // Of earlier candidates, by outline.
  std::size_t listed_ = 0;
  bool fails_fast_ = true;
};

}  // namespace clew
