#include "harness/campaigns/explore/search_folder.h"

#include <algorithm>
#include <cstdio>

#include "harness/campaigns/shards/shard.h"
#include "harness/cli/deliver.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/io/regular_file.h"
#include "harness/util/exit_codes.h"
#include "reports/exploration/function_list.h"
#include "reports/wording.h"

namespace clew::explore {
namespace {

namespace fs = std::filesystem;

constexpr const char* search_file = "exploration.json";

fs::path results_file(const fs::path& folder, std::size_t finding) {
  return folder / ("finding-" + std::to_string(finding + 1) + ".json");
}

template <class Parse>
auto parse_file(const fs::path& file, const Parse& parse) {
  const std::string text = read_regular_file(file);
  try {
    return parse(text);
  } catch (const UsageError& error) {
    throw UsageError(file.string() + ": " + error.what() +
                     "; copy this shard again, or remove its folder");
  }
}

Exploration read_shard(const fs::path& folder) {
  Exploration shard = parse_file(folder / search_file, exploration_from_json);
  const auto find_run = [&](fs::path& run) {  // The store has been moved here.
    if (run.empty()) return;
    run = folder.parent_path().parent_path() / run.parent_path().filename() / run.filename();
    if (!fs::exists(run)) run.clear();
  };
  for (std::size_t index = 0; index < shard.findings.size(); ++index) {
    ExploredFinding& finding = shard.findings[index];
    finding.results = parse_file(results_file(folder, index), results_from_json);
    find_run(finding.folder);
    finding.diagram = first_diagram(finding.folder, finding.results);
  }
  for (ExploredTrouble& trouble : shard.troubles) {
    find_run(trouble.folder);
    for (OtherRun& other : trouble.others) find_run(other.folder);
  }
  return shard;
}

// Attempts at a shard with the same seed make the same runs, so only the furthest counts.
std::vector<Exploration> read_attempts(const std::vector<StoredShard>& shards) {
  const auto progress = [](const Exploration& it) {
    return std::tuple(it.findings.size(), it.is_finished && it.interrupt == 0, it.run_count());
  };
  std::vector<Exploration> attempts;
  for (const StoredShard& shard : shards) {
    Exploration read = read_shard(shard.path);
    const auto same = std::ranges::find_if(attempts, [&](const Exploration& it) {
      return it.shard == read.shard && it.seed == read.seed &&
             it.shared_build == read.shared_build &&
             exploration_title(it) == exploration_title(read);
    });
    if (same == attempts.end())
      attempts.push_back(std::move(read));
    else if (progress(read) > progress(*same))
      *same = std::move(read);
  }
  std::ranges::sort(attempts, {}, &Exploration::started);
  return attempts;
}

std::string outline(const Exploration& shard) {
  return exploration_title(shard) + (shard.is_simulated ? "" : " in the lab") + " in " +
         counted(parse_shard(shard.shard).count, "shard");
}

std::vector<std::string> missing_shards(const std::vector<Exploration>& attempts) {
  constexpr std::size_t most_named = 100;
  const Exploration& first = attempts.front();
  const std::size_t count = parse_shard(first.shard).count;
  std::map<std::size_t, bool> is_complete;
  for (const Exploration& it : attempts)
    is_complete[parse_shard(it.shard).index] |= it.is_finished && it.interrupt == 0;
  std::vector<std::string> missing;
  for (const Exploration& it : attempts)
    if (missing.empty() && it.shared_build != first.shared_build)
      missing.push_back(
          "shards " + first.shard + " and " + it.shard +
          " searched different builds of the servers; give each build its own --batch");
  for (std::size_t index = 1; index <= count && missing.size() < most_named; ++index) {
    const auto known = is_complete.find(index);
    if (known != is_complete.end() && known->second) continue;
    const std::string shard = std::to_string(index) + "/" + std::to_string(count);
    missing.push_back("shard " + shard +
                      (known == is_complete.end() ? " is not there" : " did not finish") +
                      "; run clew explore again with --shard " + shard + " --batch " + first.batch);
  }
  return missing;
}

}  // namespace

Diagram first_diagram(const fs::path& run, const Results& results) try {
  const std::vector<Diagram> all =
      run.empty() ? std::vector<Diagram>{} : draw_findings(run, results);
  return all.empty() ? Diagram{} : all.front();
} catch (const UsageError& error) { return {.caption = error.what()}; }

void write_search_files(const Exploration& exploration, const fs::path& folder) {
  for (std::size_t index = 0; index < exploration.findings.size(); ++index)
    write_file_atomically(results_file(folder, index),
                          results_to_json(exploration.findings[index].results));
  write_file_atomically(folder / search_file, exploration_json(exploration));
  if (!exploration.shard.empty())
    write_file_atomically(folder / shard_marker(BatchKind::search), exploration.batch);
  if (!exploration.code.functions.empty())
    write_file_atomically(folder / "functions.lcov", function_list_lcov(exploration.code));
  write_file_atomically(folder / "junit.xml", exploration_junit(exploration));
  write_file_atomically(folder / "summary.md", exploration_markdown(exploration, folder));
  write_file_atomically(folder / "report.html", exploration_page(exploration, folder));
}

void write_as_latest(const Exploration& exploration, const fs::path& folder) {
  const fs::path latest = folder.parent_path() / "latest";
  try {
    write_search_files(exploration, folder);
    relink_atomically(latest, folder.filename());
  } catch (const EnvironmentError&) {
    std::error_code ignored;
    fs::remove(latest, ignored);
    throw;
  }
}

int publish_search(const Exploration& exploration, const fs::path& folder, bool as_json) {
  const std::string text =
      as_json ? exploration_json(exploration) : exploration_text(exploration, folder);
  std::fputs((as_json ? text : for_terminal(text)).c_str(), stdout);
  try {
    write_as_latest(exploration, folder);
  } catch (const EnvironmentError& error) {
    if (exploration.exit_code() != exit_violation) throw;  // Nothing masks a violation.
    std::fprintf(stderr, "clew: %s\n", error.what());
  }
  return exploration.exit_code();
}

int collect_search(const fs::path& store, const std::vector<StoredShard>& shards,
                   const std::string& program, bool as_json) {
  const std::string& batch = shards.front().batch;
  const std::vector<Exploration> attempts = read_attempts(shards);
  const Exploration& first = attempts.at(0);
  Exploration all{.system = first.system,
                  .system_version = first.system_version,
                  .workload = first.workload,
                  .started = first.started,
                  .program = program,
                  .batch = batch,
                  .is_finished = true,
                  .is_simulated = first.is_simulated};
  for (const Exploration& attempt : attempts) {
    if (outline(attempt) != outline(first))
      throw UsageError("the batch '" + batch + "' has two different searches, " + outline(first) +
                       " and " + outline(attempt) + "; give each its own --batch or --store");
    merge(all, attempt);
  }
  all.missing = missing_shards(attempts);
  const fs::path folder = store / explorations_folder / ("batch-" + batch);
  std::error_code error;
  fs::create_directories(folder, error);
  if (error)
    throw EnvironmentError("cannot make the folder " + folder.string() + ": " + error.message());
  return publish_search(all, folder, as_json);
}

}  // namespace clew::explore
