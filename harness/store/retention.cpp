#include "harness/store/retention.h"

#include <map>
#include <utility>
#include <vector>

#include "harness/error.h"
#include "harness/store/compressed_run.h"
#include "harness/store/sparse_file.h"
#include "harness/store/stored_runs.h"

namespace clew {
namespace {

struct RunPlan {
  ListedRun run{};
  std::uint64_t bytes = 0;
  std::optional<std::uint64_t> compressed_bytes{};
  bool compress = false;
  std::string exceeds{};  // The limit; empty: none.
  std::string error{};

  std::string protection() const {
    if (!run.why_untouchable.empty()) return run.why_untouchable;
    return run.is_latest ? "it is the latest of its job" : run.why_undeletable;
  }
  bool is_deleted() const { return !exceeds.empty() && protection().empty() && error.empty(); }

  // It takes as long as the compression, so it is computed only on demand.
  std::uint64_t final_bytes() {
    if (is_deleted()) return 0;
    if (!compress) return bytes;
    if (!compressed_bytes) try {
        compressed_bytes = bytes_if_compressed(run.folder);
      } catch (const EnvironmentError&) { compressed_bytes = bytes; }
    return *compressed_bytes;
  }
};

void apply_count_and_age(std::vector<RunPlan>& plans, const Retention& retention) {
  const auto now = std::chrono::system_clock::now();
  std::map<std::pair<std::filesystem::path, bool>, std::size_t> seen;
  for (RunPlan& plan : plans) {
    const bool passed = plan.run.ending == RunGrade::passed;
    const KeepLimits& limits = passed ? retention.passed : retention.failed;
    const std::size_t place = ++seen[{plan.run.folder.parent_path(), passed}];
    if (limits.count && place > *limits.count) plan.exceeds = "count";
    if (limits.age && plan.run.folder.filename().string() < utc_stamp(now - *limits.age))
      plan.exceeds = "age";
  }
}

void apply_size(std::vector<RunPlan>& plans, std::uint64_t most) {
  std::uint64_t total = 0;
  for (const RunPlan& plan : plans) total += plan.is_deleted() ? 0 : plan.bytes;
  if (total <= most) return;
  total = 0;
  for (RunPlan& plan : plans) total += plan.final_bytes();
  for (const RunGrade ending : {RunGrade::passed, RunGrade::inconclusive, RunGrade::violation})
    for (auto plan = plans.rbegin(); plan != plans.rend() && total > most; ++plan) {
      if (plan->run.ending != ending || !plan->exceeds.empty()) continue;
      total -= plan->final_bytes();
      plan->exceeds = "size";
      total += plan->final_bytes();
    }
}

std::vector<RunPlan> plan_pruning(const PruneScope& scope, const Retention& retention) {
  std::vector<RunPlan> plans;
  for (ListedRun& run : list_runs(scope.store, scope.job)) {
    RunPlan& plan = plans.emplace_back(RunPlan{.run = std::move(run)});
    plan.bytes = bytes_below(plan.run.folder);
    if (!plan.run.why_untouchable.empty() || plan.run.newer_in_job < retention.uncompressed)
      continue;
    try {
      const Fd lock = try_lock_run_exclusive(plan.run.folder);
      plan.compress = lock && has_uncompressed_recording(plan.run.folder);
    } catch (const EnvironmentError& e) { plan.error = e.what(); }
  }
  apply_count_and_age(plans, retention);
  if (retention.bytes) apply_size(plans, *retention.bytes);
  return plans;
}

PruneStep carry_out(RunPlan& plan, bool dry_run) {
  using Action = PruneStep::Action;
  const std::filesystem::path& folder = plan.run.folder;
  const auto step = [&](Action action, std::string reason, std::uint64_t after) {
    return PruneStep{action, folder, std::move(reason), plan.bytes, after};
  };
  if (!plan.error.empty()) return step(Action::failed, plan.error, plan.bytes);
  if (!plan.is_deleted() && !plan.compress)
    return step(Action::kept, plan.exceeds.empty() ? "" : plan.protection(), plan.bytes);
  const Fd lock = try_lock_run_exclusive(folder);
  if (!lock) return step(Action::kept, "it is in use", plan.bytes);
  try {
    if (plan.is_deleted()) {
      if (!dry_run) delete_run(folder);
      return step(Action::deleted, "over the " + plan.exceeds + " limit", 0);
    }
    if (!dry_run) compress_run(folder);
    return step(Action::compressed, plan.exceeds.empty() ? "" : "kept: " + plan.protection(),
                dry_run ? plan.final_bytes() : bytes_below(folder));
  } catch (const std::runtime_error& e) { return step(Action::failed, e.what(), plan.bytes); }
}

}  // namespace

PruneTotals prune_store(const PruneScope& scope, const Retention& retention,
                        const std::function<void(const PruneStep&)>& report) {
  using Action = PruneStep::Action;
  std::vector<RunPlan> plans = plan_pruning(scope, retention);
  if (!scope.dry_run) finish_deletions(scope.store);
  PruneTotals totals{.runs = plans.size()};
  // Deletions come first: on a full disk they make room for the archives.
  for (const bool deleting : {true, false})
    for (auto plan = plans.rbegin(); plan != plans.rend(); ++plan) {
      if (plan->is_deleted() != deleting) continue;
      const PruneStep step = carry_out(*plan, scope.dry_run);
      totals.compressed += step.action == Action::compressed ? 1 : 0;
      totals.deleted += step.action == Action::deleted ? 1 : 0;
      totals.failed += step.action == Action::failed ? 1 : 0;
      totals.bytes_before += step.bytes_before;
      totals.bytes_after += step.bytes_after;
      if (step.action != Action::kept || !step.reason.empty()) report(step);
    }
  return totals;
}

}  // namespace clew
