#include "harness/campaigns/shards/scheduler.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>
#include <optional>

#include "harness/error.h"

namespace clew {
namespace {

struct Scheduler {
  const char* name;
  const char* index;  // The variables of its jobs; nullptr: it has none.
  const char* first;  // Where the index does not begin at `begin`,
  long long begin;
  const char* step;  // or has gaps.
  const char* count;
  const char* batch;
};

// Slurm: sbatch(1), "OUTPUT ENVIRONMENT VARIABLES". Kubernetes: "Indexed Job for Parallel
// Processing". GitLab: "Predefined CI/CD variables". Buildkite: "Environment variables". CircleCI:
// "Built-in environment variables". Azure: "Run your jobs in parallel". AWS: "Array jobs".
constexpr std::array schedulers{
    Scheduler{"slurm", "SLURM_ARRAY_TASK_ID", "SLURM_ARRAY_TASK_MIN", 0, "SLURM_ARRAY_TASK_STEP",
              "SLURM_ARRAY_TASK_COUNT", "SLURM_ARRAY_JOB_ID"},
    Scheduler{"kubernetes", "JOB_COMPLETION_INDEX", nullptr, 0, nullptr, nullptr, nullptr},
    Scheduler{"gitlab", "CI_NODE_INDEX", nullptr, 1, nullptr, "CI_NODE_TOTAL", "CI_PIPELINE_ID"},
    Scheduler{"buildkite", "BUILDKITE_PARALLEL_JOB", nullptr, 0, nullptr,
              "BUILDKITE_PARALLEL_JOB_COUNT", "BUILDKITE_BUILD_ID"},
    Scheduler{"circleci", "CIRCLE_NODE_INDEX", nullptr, 0, nullptr, "CIRCLE_NODE_TOTAL",
              "CIRCLE_WORKFLOW_ID"},
    Scheduler{"azure", "SYSTEM_JOBPOSITIONINPHASE", nullptr, 1, nullptr, "SYSTEM_TOTALJOBSINPHASE",
              "BUILD_BUILDID"},
    Scheduler{"aws", "AWS_BATCH_JOB_ARRAY_INDEX", nullptr, 0, nullptr, "AWS_BATCH_JOB_ARRAY_SIZE",
              nullptr},
};

const char* variable(const char* name) {
  const char* text = name == nullptr ? nullptr : std::getenv(name);
  return text == nullptr || *text == '\0' ? nullptr : text;
}

const Scheduler* scheduler_here() {
  for (const Scheduler& scheduler : schedulers)
    if (variable(scheduler.index) != nullptr) return &scheduler;
  return nullptr;
}

std::optional<long long> number_of(std::string_view text) {
  long long number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return number;
}

long long whole(const char* name, long long fallback) {
  const char* text = variable(name);
  if (text == nullptr) return fallback;
  if (const auto number = number_of(text)) return *number;
  throw UsageError("--shard auto: " + std::string(name) + " is '" + text +
                   "', which is not a number");
}

// Slurm reports the tasks of this submission only, as first, last, step and count; a list has step
// 1. So a task's position is known only in a complete range, not in one that repeats some tasks.
void check_slurm_array(const std::string& typed_count) {
  const long long task = whole("SLURM_ARRAY_TASK_ID", 0);
  const long long count = whole("SLURM_ARRAY_TASK_COUNT", 0);
  if (count == 0) return;
  const long long first = whole("SLURM_ARRAY_TASK_MIN", 0);
  const long long range_end =
      first + (count - 1) * std::max(1LL, whole("SLURM_ARRAY_TASK_STEP", 1));
  const long long last = whole("SLURM_ARRAY_TASK_MAX", range_end);
  std::string problem;
  if (last != range_end) {
    problem = "is a list with gaps (" + std::to_string(count) + " tasks from " +
              std::to_string(first) + " to " + std::to_string(last) + ")";
  } else if (count == 1 && (typed_count.empty() ? task > 1 : number_of(typed_count) != 1)) {
    problem = "has only task " + std::to_string(task);
  } else if (!typed_count.empty() && number_of(typed_count) != count) {
    problem = "has " + std::to_string(count) + " tasks, not " + typed_count;
  }
  if (problem.empty()) return;
  throw UsageError("--shard auto: the Slurm array " + problem +
                   ", so this task's shard is unknown; submit a complete range, or repeat tasks of "
                   "an array that began at 1 with --shard $SLURM_ARRAY_TASK_ID/" +
                   (typed_count.empty() ? "N" : typed_count) + " --batch slurm-ORIGINAL_JOB_ID");
}

}  // namespace

std::string shard_here(const std::string& typed) {
  if (typed != "auto" && !typed.starts_with("auto/")) return typed;
  const Scheduler* scheduler = scheduler_here();
  if (scheduler == nullptr)
    throw UsageError(
        "--shard auto: no scheduler was detected (supported: Slurm arrays, Kubernetes indexed "
        "jobs, GitLab, Buildkite, CircleCI, Azure and AWS Batch); write 2/5 for the second of "
        "five");
  const long long step = std::max(1LL, whole(scheduler->step, 1));
  const long long first = whole(scheduler->first, scheduler->begin);
  const long long index = (whole(scheduler->index, 0) - first) / step + 1;
  const std::string given = typed.size() > 5 ? typed.substr(5) : "";
  if (std::string_view(scheduler->name) == "slurm") check_slurm_array(given);
  const std::string count = given.empty() ? std::to_string(whole(scheduler->count, 0)) : given;
  if (count == "0")
    throw UsageError("--shard auto: " + std::string(scheduler->name) +
                     " does not report the number of jobs; write auto/5 for five");
  return std::to_string(index) + "/" + count;
}

std::string batch_here() {
  const Scheduler* scheduler = scheduler_here();
  const char* batch = scheduler == nullptr ? nullptr : variable(scheduler->batch);
  return batch == nullptr ? "" : std::string(scheduler->name) + "-" + batch;
}

}  // namespace clew
