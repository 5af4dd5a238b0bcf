#include "harness/campaigns/certify/seal.h"

#include <algorithm>
#include <cstdio>

#include "harness/campaigns/certify/campaign_folder.h"
#include "harness/error.h"

namespace clew {

bool is_sealed_run(const std::filesystem::path& run) {
  const std::filesystem::path job = run.parent_path(), shard = job.parent_path().parent_path();
  std::error_code error;
  if (job.parent_path().filename() != "runs" ||
      !std::filesystem::exists(shard / campaign_journal_file, error))
    return false;
  if (std::filesystem::exists(shard.parent_path() / checksums_file, error)) return true;
  try {
    return std::ranges::any_of(read_campaign_journal(shard).runs, [&](const JournalRun& it) {
      return it.ended && shard / it.folder() == job;
    });
  } catch (const UsageError&) { return true; }
}

int deliver_unless_sealed(const Results& results, const RunDir& dir, const Voice& voice) {
  if (!is_sealed_run(dir.path())) return deliver(results, dir, voice);
  print_results(results, dir.path(), voice);
  if (!voice.quiet)
    std::fputs(
        "clew: this run belongs to a campaign, so its files stay as they are; for new reports, "
        "copy its folder\n",
        stderr);
  return results.exit_code;
}

}  // namespace clew
