#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "harness/campaigns/shards/shard_folders.h"
#include "harness/util/fd.h"
#include "reports/results/batch.h"

namespace clew {

// The runs that --budget left no time for.
struct BeyondBudget {
  std::size_t runs = 0;
  std::set<std::string> titles{};
};
// Adds a warning. A combination that did not run at all makes the exit code 2 at least.
void note_budget(Batch& batch, BeyondBudget beyond);

// What is said of the runs of a matrix, beside the runs themselves, which lie where each clew test
// puts them: store/test-all/<UTC time>/. Of a batch that several machines share, each shard has
// store/test-all/<batch>/<2-of-5>/, and goes on there when it is started again.
class BatchFolder {
 public:
  // Throw EnvironmentError: it cannot be made, or another process is at work on that shard.
  static BatchFolder of_time(const std::filesystem::path& store, const std::string& stamp);
  static BatchFolder of_shard(const std::filesystem::path& store, const Batch& batch);
  // Throws UsageError if this shard was started before with another matrix or seed.
  static void need_same_plan(const std::filesystem::path& store, const Batch& batch);

  const std::filesystem::path& path() const { return path_; }
  std::filesystem::path journal() const { return path_ / "batch.jsonl"; }

  // So that `clew collect` does not take this shard for one that died.
  void end_at_budget(const Batch& batch, const BeyondBudget& beyond) const;

 private:
  explicit BatchFolder(std::filesystem::path path) : path_(std::move(path)) {}

  std::filesystem::path path_;
  Fd lock_{};
};

// Whether this line of a batch's journal is of a run that has ended by itself.
bool is_finished_run(const Value& line);

// Writes batch.jsonl, junit.xml and summary.md.
void write_batch_files(const std::filesystem::path& folder, const Batch& batch);

// Prints the totals, the warnings and where the summary is; or the totals as JSON.
void tell_batch(const Batch& batch, const std::filesystem::path& folder, bool as_json);

// What all shards of a batch did, from the stores that they wrote to. A shard that is not there, or
// that did not come to its end, is a warning that says how to start it again, and makes the exit
// code 4 at least. Throws UsageError.
Batch collected_batch(const std::vector<StoredShard>& found);

}  // namespace clew
