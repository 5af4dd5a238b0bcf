#pragma once

#include <cstddef>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/campaigns/explore/corpus.h"
#include "harness/campaigns/explore/run_planner.h"
#include "nemesis/rounds/timed_operations.h"

namespace clew::explore {

// What a search does because of its corpus: it tries the earlier findings again, times the routine
// operations, and keeps the file up to date. All functions may throw as CorpusFile::update() does.
class SearchMemory {
 public:
  struct Run : RunPlanner::Run {
    std::optional<std::size_t> retried{};  // The earlier finding. Without one, it times operations.
    bool has_new_seed = false;
  };

  // `exploration` names the build.
  SearchMemory(const std::filesystem::path& file, const Subject& subject, RunPlanner& planner,
               Exploration& exploration, unsigned jobs);

  // Nothing if it is the turn of the search's own runs.
  std::optional<Run> next_run(Nanos time_left);
  void learn(const Run& run, const RunRecord& trial);
  // After each run, so that a search that is killed loses no other.
  void save(const std::function<void(Corpus&)>& change = {});

  // As it was before this search; null for a finding that is new.
  const Corpus::Finding* earlier(const Results& failure);
  Novelty novelty_of(const Results& failure);
  void label(ExploredFinding& finding);
  // `rate` is that of `likeliest`.
  void remember(const Results& failure, const RunPlan& smallest, const RunPlan& likeliest,
                const RecordedRate& rate);
  // The exploration has its final findings.
  void finish();

 private:
  struct Retries {
    std::uint64_t runs = 0, passes = 0;
    bool is_seen = false;
    std::string obstacle{};  // Why it cannot be tried.
  };

  std::optional<Run> next_retry();
  void see_failure(const Results& results);
  void compare(const Corpus& corpus);
  bool has_spent(Nanos spent, int part_of_budget) const;

  const CorpusFile file_;
  const Subject& subject_;
  RunPlanner& planner_;
  Exploration& out_;
  const unsigned jobs_;
  Corpus before_{};                 // Without its memory.
  std::vector<Retries> retries_{};  // For each of its findings.
  std::string build_name_{};
  rounds::TimedOperations timed_{subject_.sizes().front().available};
  Nanos election_{}, retrying_{}, timing_{};
  bool is_timing_ = false;
};

}  // namespace clew::explore
