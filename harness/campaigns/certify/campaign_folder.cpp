#include "harness/campaigns/certify/campaign_folder.h"

#include <algorithm>
#include <cstdio>
#include <fstream>
#include <optional>
#include <set>

#include "harness/campaigns/batch/batch_folder.h"
#include "harness/campaigns/certify/certificates.h"
#include "harness/campaigns/certify/claims.h"
#include "harness/cli/deliver.h"
#include "harness/cli/shell.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/io/regular_file.h"
#include "harness/io/sha256.h"
#include "harness/util/program_name.h"
#include "harness/util/text.h"
#include "reports/exploration/exploration.h"
#include "reports/exploration/function_list.h"
#include "reports/exploration/sweep_report.h"
#include "reports/wording.h"
#include "workloads/replayed_reads.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

// Sorted, and without symbolic links.
std::vector<fs::path> subfolders(const fs::path& folder) {
  std::vector<fs::path> found;
  std::error_code error;
  if (fs::is_symlink(folder, error)) return found;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, error))
    if (fs::is_directory(entry.symlink_status())) found.push_back(entry.path());
  std::ranges::sort(found);
  return found;
}

void need_one_campaign(const CampaignJournal& a, const CampaignJournal& b) {
  std::string difference = subject_difference(a.subject, b.subject);
  if (a.seed != b.seed || a.batch != b.batch) difference = "seed or name";
  if (a.shards != b.shards) difference = "number of shards";
  if (!difference.empty())
    throw UsageError("shard " + b.folder() + " has another " + difference + " than shard " +
                     a.folder() + ", so they are not one campaign; run it again");
}

// Whether `older` is a copy that was made while `newer` was under way.
bool is_earlier_state(const CampaignJournal& older, const CampaignJournal& newer) {
  return older.started == newer.started && older.spent <= newer.spent &&
         older.runs.size() <= newer.runs.size() &&
         std::equal(older.runs.begin(), older.runs.end(), newer.runs.begin(),
                    [](const JournalRun& a, const JournalRun& b) {
                      return a.recipe == b.recipe && (!a.ended || a.digest == b.digest);
                    });
}

std::set<std::int64_t> replayed_invocations(const fs::path& history) {
  std::set<std::int64_t> replayed;
  std::map<std::string, std::int64_t> open;  // By process.
  std::ifstream in(history);
  for (std::string line; std::getline(in, line) && !in.eof();) {
    const Value event = parse_json(line);
    const Value *process = event.find("process"), *index = event.find("index");
    const Value *type = event.find("type"), *error = event.find("error");
    if (process == nullptr || type == nullptr || index == nullptr || !index->is_int()) continue;
    if (*type == Value("invoke")) open[to_json(*process)] = index->as_int();
    if (error != nullptr && *error == Value(replayed_mark))
      replayed.insert(open[to_json(*process)]);
  }
  return replayed;
}

// An upper bound, without parsing.
std::uint64_t successes_in(const fs::path& history) {
  std::uint64_t count = 0;
  std::ifstream in(fs::is_regular_file(history) ? history : fs::path());
  for (std::string line; std::getline(in, line);)
    if (line.find(R"("type":"ok")") != std::string::npos) ++count;
  return count;
}

}  // namespace

fs::path campaign_path(const fs::path& store, const std::string& batch) {
  return store / "test-all" / batch;
}

void mark_as_batch(const fs::path& campaign, const std::string& batch) {
  write_file_atomically(
      campaign / "batch.jsonl",
      to_json(Value::object({{"schema", "clew.campaign-name/1"}, {"batch", batch}})) + "\n");
}

fs::path folder_of_run(const fs::path& shard, const JournalRun& run) {
  const std::vector<fs::path> found = subfolders(shard / run.folder());
  return found.empty() ? fs::path() : found.front();
}

std::string digest_of_run(const fs::path& run_folder) {
  if (run_folder.empty()) return {};
  std::string sums;
  for (const char* name : {"history.jsonl", "results.json", certificate_file})
    sums +=
        (fs::is_regular_file(fs::symlink_status(run_folder / name)) ? file_sha256(run_folder / name)
                                                                    : "none") +
        "\n";
  return to_hex(sha256(sums));
}

RunSummary read_campaign_run(const fs::path& shard, const CampaignJournal& journal,
                             const JournalRun& run) {
  const fs::path folder = folder_of_run(shard, run);
  RunFiles files;
  std::optional<Results> results;
  try {
    if (!folder.empty() && fs::exists(folder / "results.json")) {
      results = results_from_json(read_regular_file(folder / "results.json"));
      if (run.recipe == control_name::replayed_read)
        files.replayed = replayed_invocations(folder / "history.jsonl");
      files.results = &*results;
      // A certificate is about the history, and the evidence is counted from the results.
      if (successes_in(folder / "history.jsonl") < results->ops.ok)
        files.damage = "its history has fewer operations than its results";
    }
  } catch (const UsageError&) { files.damage = "its results or history cannot be read"; }
  if (run.ended && digest_of_run(folder) != run.digest)
    files.damage = folder.empty() ? "its folder is missing"
                                  : "its history, results or certificate changed after it ended";
  RunSummary summary = summarize_run(journal, run, files);
  if (folder.empty()) return summary;
  summary.row.folder = journal.folder() + "/" + run.folder() + "/" + folder.filename().string();
  summary.row.has_report = fs::exists(folder / "report.html");
  summary.has_minimized_schedule = fs::exists(shard / run.minimized_schedule());
  return summary;
}

CampaignJournal read_campaign_journal(const fs::path& shard) {
  const fs::path file = shard / campaign_journal_file;
  CampaignJournal journal = parse_campaign_journal(read_regular_file(file), file.string());
  if (journal.folder() != shard.filename())
    throw UsageError(file.string() + " is the journal of shard " + journal.folder());
  return journal;
}

CampaignShard read_campaign_shard(const fs::path& shard, CampaignJournal journal) {
  CampaignShard read{.journal = std::move(journal)};
  std::set<fs::path> known;
  for (const JournalRun& run : read.journal.runs) {
    read.runs.push_back(read_campaign_run(shard, read.journal, run));
    known.insert(folder_of_run(shard, run));
  }
  for (const fs::path& job : subfolders(shard / "runs"))
    for (const fs::path& run : subfolders(job))
      if (!known.contains(run))
        read.strays.push_back(plain(run.lexically_relative(shard.parent_path()).string()));
  for (const fs::path& search : subfolders(shard / "search" / explorations_folder))
    if (const fs::path file = search / "exploration.json"; fs::exists(file)) try {
        const Exploration done = exploration_from_json(read_regular_file(file));
        merge(read.code, done.code);
        merge(read.sweep, done.sweep);
      } catch (const UsageError& e) {
        read.code.notes.push_back(std::string("the file of a search is damaged: ") + e.what());
      }

  return read;
}

std::vector<CampaignShard> read_campaign(const fs::path& campaign) {
  std::vector<CampaignShard> shards;
  for (const fs::path& folder : shards_in(campaign, BatchKind::campaign)) {
    shards.push_back(read_campaign_shard(folder, read_campaign_journal(folder)));
    need_one_campaign(shards.front().journal, shards.back().journal);
  }
  if (shards.empty()) throw UsageError(campaign.string() + " has no shard of a campaign");
  std::ranges::sort(shards, {}, [](const CampaignShard& it) { return it.journal.shard; });
  return shards;
}

Checksums campaign_checksums(const fs::path& campaign) {
  Checksums all = checksums_of(campaign);
  for (const char* name : {dossier_json_file, dossier_page_file, checksums_file}) all.erase(name);
  return all;
}

DossierFiles render_dossier(const std::vector<CampaignShard>& shards,
                            const std::string& checksums) {
  DossierFiles files{.dossier = make_dossier(shards)};
  files.dossier.checksums = to_hex(sha256(checksums));
  files.json = dossier_json(files.dossier);
  files.digest = to_hex(sha256(files.json));
  files.page = dossier_page(files.dossier, files.digest);
  return files;
}

int publish_dossier(const fs::path& campaign, bool as_json) {
  const std::vector<CampaignShard> shards = read_campaign(campaign);
  mark_as_batch(campaign, shards.front().journal.batch);
  const std::string checksums = checksums_text(campaign_checksums(campaign));
  const DossierFiles files = render_dossier(shards, checksums);
  write_file_atomically(campaign / checksums_file, checksums);
  write_file_atomically(campaign / dossier_json_file, files.json);
  write_file_atomically(campaign / dossier_page_file, files.page);
  Dossier from_here = files.dossier;
  for (DossierFailure& it : from_here.failures)
    if (!it.run_folder.empty())
      it.repeat = shell_command({std::string(program_name()), "replay", campaign / it.run_folder});
  const std::string text = dossier_text(from_here);
  if (as_json) {
    std::fputs(files.json.c_str(), stdout);
  } else {
    std::printf("%sdossier %s\ndigest  %s\n", for_terminal(text).c_str(),
                (campaign / dossier_page_file).c_str(), files.digest.c_str());
  }
  return files.dossier.exit_code();
}

fs::path gather_campaign(const fs::path& store, const std::vector<StoredShard>& shards) {
  fs::path campaign = campaign_path(store, shards.front().batch);
  for (const StoredShard& found : shards) {
    const fs::path& shard = found.path;
    const fs::path to = campaign / shard.filename();
    const CampaignJournal theirs = read_campaign_journal(shard);
    // Before anything is copied, which could not be told apart later.
    if (const auto here = shards_in(campaign, BatchKind::campaign); !here.empty())
      need_one_campaign(read_campaign_journal(here.front()), theirs);
    if (fs::exists(to / campaign_journal_file)) {
      const CampaignJournal ours = read_campaign_journal(to);
      if (is_earlier_state(theirs, ours)) continue;
      if (!is_earlier_state(ours, theirs))
        throw UsageError("shard " + theirs.folder() + " was run twice, in " + to.string() +
                         " and " + shard.string() + "; a dossier cannot leave one of them out");
    }
    const Fd lock = lock_shard(to);
    try {
      // The journal last: a copy that failed halfway is then made again.
      for (const fs::path& folder : subfolders(shard))
        fs::copy(folder, to / folder.filename(),
                 fs::copy_options::recursive | fs::copy_options::overwrite_existing |
                     fs::copy_options::skip_symlinks);
    } catch (const fs::filesystem_error& e) { throw EnvironmentError(e.what()); }
    write_file_atomically(to / campaign_journal_file, campaign_journal_json(theirs));
  }
  return campaign;
}

}  // namespace clew
