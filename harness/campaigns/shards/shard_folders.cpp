#include "harness/campaigns/shards/shard_folders.h"

#include <algorithm>
#include <set>

#include "harness/campaigns/certify/journal.h"
#include "harness/campaigns/shards/shard.h"
#include "harness/error.h"
#include "harness/io/regular_file.h"
#include "harness/util/text.h"
#include "reports/exploration/exploration.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

const char* kind_name(BatchKind kind) {
  return kind == BatchKind::matrix ? "matrix" : kind == BatchKind::search ? "search" : "campaign";
}

// Without links, such as `latest`.
std::vector<fs::path> real_subfolders(const fs::path& folder) {
  std::vector<fs::path> found;
  std::error_code error;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, error))
    if (fs::is_directory(entry.symlink_status(error))) found.push_back(entry.path());
  std::ranges::sort(found);
  return found;
}

std::string batch_of_search(const fs::path& shard) {
  const fs::path file = shard / shard_marker(BatchKind::search);
  ShardOptions stored{.batch = read_regular_file(file)};
  try {
    stored.resolve();
    return stored.batch;
  } catch (const UsageError& error) {
    throw UsageError(file.string() + ": " + error.what() +
                     "; copy this shard again, or remove its folder");
  }
}

// `named` may be a link.
void add_shards_of(const fs::path& store, const std::string& named, std::vector<StoredShard>& all) {
  const fs::path batches = store / "test-all";
  for (const fs::path& batch :
       named.empty() ? real_subfolders(batches) : std::vector{batches / named})
    for (const BatchKind kind : {BatchKind::matrix, BatchKind::campaign})
      for (const fs::path& shard : shards_in(batch, kind))
        all.push_back({kind, batch.filename(), store, shard});
  for (const fs::path& shard : shards_in(store / explorations_folder, BatchKind::search))
    if (const std::string batch = batch_of_search(shard); named.empty() || batch == named)
      all.push_back({BatchKind::search, batch, store, shard});
}

}  // namespace

const char* shard_marker(BatchKind kind) {
  return kind == BatchKind::matrix   ? "shard.json"
         : kind == BatchKind::search ? "shard"
                                     : campaign_journal_file;
}

std::vector<fs::path> shards_in(const fs::path& batch, BatchKind kind) {
  std::vector<fs::path> found = real_subfolders(batch);
  std::erase_if(found, [&](const fs::path& folder) {
    std::error_code error;
    return !fs::exists(folder / shard_marker(kind), error);
  });
  return found;
}

std::vector<StoredShard> find_shards(const std::vector<fs::path>& stores,
                                     const std::string& batch) {
  std::vector<StoredShard> all;
  for (const fs::path& store : stores) add_shards_of(store, batch, all);
  if (all.empty())
    throw UsageError((batch.empty() ? stores.front().string() + " has no batch"
                                    : "no store has a batch '" + batch + "'") +
                     "; test-all, certify and explore make one with --batch NAME");
  std::set<std::string> names;
  for (const StoredShard& shard : all) names.insert(shard.batch);
  if (names.size() > 1)
    throw UsageError("there are several batches; choose one with --batch: " +
                     join({names.begin(), names.end()}, ", "));
  for (const StoredShard& shard : all)
    if (shard.kind != all.front().kind)
      throw UsageError("the batch '" + shard.batch + "' is both a " + kind_name(all.front().kind) +
                       " and a " + kind_name(shard.kind) +
                       "; give each its own --batch or --store");
  return all;
}

}  // namespace clew
