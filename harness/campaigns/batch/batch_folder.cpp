#include "harness/campaigns/batch/batch_folder.h"

#include <algorithm>
#include <cstdio>
#include <map>
#include <set>
#include <sstream>

#include "harness/analysis/assemble.h"
#include "harness/campaigns/shards/shard.h"
#include "harness/cli/deliver.h"
#include "harness/cli/shell.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/io/regular_file.h"
#include "harness/util/exit_codes.h"
#include "harness/util/program_name.h"
#include "harness/util/text.h"
#include "harness/value.h"
#include "reports/results/tolerated.h"
#include "reports/wording.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

const char* const about_shard = shard_marker(BatchKind::matrix);

bool is_interrupted(const BatchRun& run) { return is_interrupt(run.exit_code); }

// The runs that batch.jsonl tells of. A line that was cut short is as if it were not there.
std::vector<BatchRun> runs_in(const fs::path& folder, const fs::path& store) {
  std::vector<BatchRun> runs;
  std::error_code error;
  if (!fs::exists(folder / "batch.jsonl", error)) return runs;
  std::istringstream lines(read_regular_file(folder / "batch.jsonl"));
  for (std::string line; std::getline(lines, line);) {
    if (line.find("\"clew.batch-run/1\"") == std::string::npos) continue;
    runs.push_back(batch_run_from_json(line, store));
  }
  std::erase_if(runs, is_interrupted);
  return runs;
}

// What a shard was asked to do, written before it does anything.
struct ShardPlan {
  std::string file{};
  std::uint64_t seed = 0;
  std::size_t planned = 0;
  std::string started{};
  BeyondBudget beyond{};  // Added when it ends there.
};

std::string plan_to_json(const Batch& batch, const BeyondBudget& beyond = {}) {
  return to_json(Value::object(
             {{"schema", "clew.shard/1"},
              {"file", batch.file},
              {"seed", std::to_string(batch.seed)},
              {"planned", static_cast<std::int64_t>(batch.planned)},
              {"started", batch.started},
              {"beyond_budget", static_cast<std::int64_t>(beyond.runs)},
              {"not_run", Value::List(beyond.titles.begin(), beyond.titles.end())}})) +
         "\n";
}

ShardPlan plan_in(const fs::path& folder) {
  const fs::path file = folder / about_shard;
  const Value plan = parse_json(read_regular_file(file));
  const auto member = [&](const char* name) -> const Value& {
    const Value* value = plan.find(name);
    if (value == nullptr) throw UsageError(file.string() + ": has no '" + name + "'");
    return *value;
  };
  try {
    BeyondBudget beyond;
    if (plan.find("beyond_budget") != nullptr) {
      beyond.runs = static_cast<std::size_t>(member("beyond_budget").as_int());
      for (const Value& title : member("not_run").as_list()) beyond.titles.insert(title.as_text());
    }
    return {.file = member("file").as_text(),
            .seed = std::stoull(member("seed").as_text()),
            .planned = static_cast<std::size_t>(member("planned").as_int()),
            .started = member("started").as_text(),
            .beyond = std::move(beyond)};
  } catch (const std::exception&) { throw UsageError(file.string() + ": is damaged"); }
}

// By shard, "2/5". Of two folders for one shard the one with more runs: a store may be there twice.
std::map<std::string, StoredShard> by_number(const std::vector<StoredShard>& all) {
  std::map<std::string, StoredShard> shards;
  const auto runs = [](const StoredShard& one) { return runs_in(one.path, one.store).size(); };
  for (const StoredShard& found : all) {
    const std::string shard = replace_all(found.path.filename(), "-of-", "/");
    if (shard == found.path.filename())
      throw UsageError(found.path.string() +
                       " is a renamed shard; give it its name, such as 2-of-5");
    const auto [known, added] = shards.try_emplace(shard, found);
    if (!added && runs(found) > runs(known->second)) known->second = found;
  }
  return shards;
}

std::string start_again(const ShardPlan& plan, const std::string& name, const std::string& shard) {
  if (plan.file.empty()) return "start its clew test again, with --shard=" + shard;
  return "start it again: " +
         shell_command({std::string(program_name()), "test-all", plan.file, "--batch=" + name,
                        "--shard=" + shard, "--seed=" + std::to_string(plan.seed)});
}

}  // namespace

BatchFolder BatchFolder::of_time(const fs::path& store, const std::string& stamp) {
  const fs::path all = store / "test-all";
  std::error_code error;
  fs::create_directories(all, error);
  fs::path folder = all / stamp;
  for (int i = 2; !error && !fs::create_directory(folder, error) && i < 100; ++i)
    folder = all / (stamp + "-" + std::to_string(i));
  if (error) throw cannot_make_in_store(folder, error);
  return BatchFolder(fs::absolute(folder));
}

BatchFolder BatchFolder::of_shard(const fs::path& store, const Batch& batch) {
  const fs::path path = store / "test-all" / batch.name / parse_shard(batch.shard).folder();
  std::error_code error;
  BatchFolder folder(fs::absolute(path));
  folder.lock_ = lock_shard(path);
  if (fs::exists(path / about_shard, error)) {
    need_same_plan(store, batch);
    folder.done_ = runs_in(path, store);
    for (const BatchRun& run : folder.done_) folder.lines_ += batch_run_json(run);
  }
  write_file_atomically(path / about_shard, plan_to_json(batch));
  return folder;
}

void BatchFolder::need_same_plan(const fs::path& store, const Batch& batch) {
  const fs::path path = store / "test-all" / batch.name / parse_shard(batch.shard).folder();
  std::error_code error;
  if (!fs::exists(path / about_shard, error)) return;
  const ShardPlan plan = plan_in(path);
  if (plan.seed != batch.seed || plan.planned != batch.planned)
    throw UsageError("--batch " + batch.name +
                     ": it had another matrix or seed before; choose another name");
}

void BatchFolder::add(const BatchRun& run) {
  lines_ += batch_run_json(run);
  write_file_atomically(path_ / "batch.jsonl", lines_);
}

void BatchFolder::end_at_budget(const Batch& batch, const BeyondBudget& beyond) const {
  if (lock_) write_file_atomically(path_ / about_shard, plan_to_json(batch, beyond));
}

void note_budget(Batch& batch, BeyondBudget beyond) {
  if (beyond.runs == 0) return;
  batch.warnings.push_back("--budget left no time for " + std::to_string(beyond.runs) + " of " +
                           counted(batch.planned, "run"));
  for (const BatchRun& run : batch.runs) beyond.titles.erase(run.title);
  if (beyond.titles.empty()) return;
  batch.warnings.push_back("not run with any seed: " +
                           join({beyond.titles.begin(), beyond.titles.end()}, "; "));
  batch.exit_code = worse_exit_code(batch.exit_code, 2);
}

void write_batch_files(const fs::path& folder, const Batch& batch) {
  std::string lines;
  for (const BatchRun& run : batch.runs) lines += batch_run_json(run);
  write_file_atomically(folder / "batch.jsonl", lines + batch_totals_json(batch));
  write_file_atomically(folder / "junit.xml", batch_junit(batch));
  write_file_atomically(folder / "summary.md", batch_markdown(batch));
}

void tell_batch(const Batch& batch, const fs::path& folder, bool as_json) {
  if (as_json) {
    std::fputs(batch_totals_json(batch).c_str(), stdout);
  } else {
    std::string text;
    for (const std::string& line : tolerated_lines(tolerated_in(batch), 10))
      text += "tolerated " + line + "\n";
    text += batch_totals_text(batch);
    std::printf("%s", for_terminal(text).c_str());
    for (const std::string& warning : batch.warnings)
      std::printf("warning: %s\n", plain(warning, 500).c_str());
    std::printf("summary %s\n", (folder / "summary.md").c_str());
  }
  std::fflush(stdout);
}

Batch collected_batch(const std::vector<StoredShard>& found) {
  Batch all{.name = found.front().batch};
  const std::map<std::string, StoredShard> shards = by_number(found);
  ShardPlan last;
  std::size_t count = 0;
  BeyondBudget beyond;
  for (const auto& [shard, folder] : shards) {
    last = plan_in(folder.path);
    std::vector<BatchRun> runs = runs_in(folder.path, folder.store);
    all.file = last.file;
    all.seed = last.seed;
    if (all.started.empty() || last.started < all.started) all.started = last.started;
    all.planned += last.planned;
    count = std::max<std::size_t>(count, std::stoull("0" + shard.substr(shard.find('/') + 1)));
    beyond.runs += last.beyond.runs;
    beyond.titles.merge(last.beyond.titles);
    if (runs.size() + last.beyond.runs < last.planned)
      all.warnings.push_back("shard " + shard + " ended after " + std::to_string(runs.size()) +
                             " of " + counted(last.planned, "run") + "; " +
                             start_again(last, all.name, shard));
    std::move(runs.begin(), runs.end(), std::back_inserter(all.runs));
  }
  for (std::size_t i = 1; i <= count; ++i) {
    const std::string shard = std::to_string(i) + "/" + std::to_string(count);
    if (!shards.contains(shard))
      all.warnings.push_back("shard " + shard + " is not there; " +
                             start_again(last, all.name, shard));
  }
  std::sort(all.runs.begin(), all.runs.end(),
            [](const BatchRun& a, const BatchRun& b) { return a.number < b.number; });
  for (const BatchRun& run : all.runs)
    all.exit_code = worse_exit_code(all.exit_code, run.counted_exit_code());
  if (!all.warnings.empty()) all.exit_code = worse_exit_code(all.exit_code, 4);
  note_budget(all, std::move(beyond));
  return all;
}

}  // namespace clew
