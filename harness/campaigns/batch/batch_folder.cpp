#include "harness/campaigns/batch/batch_folder.h"

#include <algorithm>
#include <cstdio>
#include <map>
#include <set>
#include <sstream>

#include "harness/analysis/assemble.h"
#include "harness/campaigns/launcher/run_journal.h"
#include "harness/campaigns/shards/shard.h"
#include "harness/cli/deliver.h"
#include "harness/cli/shell.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/io/json_fields.h"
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

std::vector<BatchRun> runs_in(const fs::path& folder, const fs::path& store) {
  std::vector<BatchRun> runs;
  read_run_journal(folder / "batch.jsonl", [&](const Value& line, const RunStamp& /*stamp*/) {
    if (is_finished_run(line)) runs.push_back(batch_run_from_json(line, store));
  });
  return runs;
}

// Empty if each combination ran on one build, as far as that is known.
std::string mixed_builds(const std::vector<BatchRun>& runs) {
  std::map<std::string, const BatchRun*> first;
  for (const BatchRun& run : runs)
    if (!run.stamp.build.empty())
      if (const BatchRun* other = first.try_emplace(run.title, &run).first->second;
          other->stamp.build != run.stamp.build)
        return "runs " + std::to_string(other->number) + " and " + std::to_string(run.number) +
               " tested different builds of the servers; start each shard again on the same one";
  return {};
}

// What a shard was asked to do, written before it does anything.
struct ShardPlan {
  std::string file{};
  std::uint64_t seed = 0;
  std::size_t planned = 0;
  std::string started{};
  BeyondBudget beyond{};  // Added when it ends there.
};

void fields(JsonFields& json, ShardPlan& it) {
  std::vector<std::string> titles(it.beyond.titles.begin(), it.beyond.titles.end());
  json.schema("clew.shard/1")("file", it.file).digits("seed", it.seed)("planned", it.planned);
  json("started", it.started).optional("beyond_budget", it.beyond.runs).optional("not_run", titles);
  it.beyond.titles = {titles.begin(), titles.end()};
}

std::string plan_to_json(const Batch& batch, const BeyondBudget& beyond = {}) {
  return JsonFields::line(ShardPlan{batch.file, batch.seed, batch.planned, batch.started, beyond});
}

ShardPlan plan_in(const fs::path& folder) {
  const fs::path file = folder / about_shard;
  const std::string text = read_regular_file(file);
  ShardPlan plan;
  try {
    JsonFields::decode(parse_json(text), plan);
  } catch (const UsageError& error) {
    throw UsageError(file.string() + " is damaged: " + error.what() +
                     "; remove it, and start that shard again");
  }
  return plan;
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
  BatchFolder folder(fs::absolute(path));
  folder.lock_ = lock_shard(path);
  need_same_plan(store, batch);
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

bool is_finished_run(const Value& line) {
  const Value *schema = line.find("schema"), *code = line.find("exit");
  return schema != nullptr && *schema == Value("clew.batch-run/1") &&
         (code == nullptr || !code->is_int() || !is_interrupt(static_cast<int>(code->as_int())));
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
  if (std::string mixed = mixed_builds(all.runs); !mixed.empty())
    all.warnings.push_back(std::move(mixed));
  if (!all.warnings.empty()) all.exit_code = worse_exit_code(all.exit_code, 4);
  note_budget(all, std::move(beyond));
  return all;
}

}  // namespace clew
