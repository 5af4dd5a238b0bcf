#include "reports/results/earlier_runs.h"

#include <algorithm>
#include <vector>

#include "harness/error.h"
#include "harness/io/regular_file.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t most_runs = 200;

std::vector<fs::path> folders_before(const fs::path& job, const std::string& before) {
  std::vector<fs::path> folders;
  std::error_code error, ignored;
  for (fs::directory_iterator it(job, error), end; !error && it != end; it.increment(error)) {
    const fs::path& folder = it->path();
    if (folder.filename() < before && !it->is_symlink(ignored) &&
        fs::symlink_status(folder / "results.json", ignored).type() != fs::file_type::not_found)
      folders.push_back(folder);
  }
  std::sort(folders.rbegin(), folders.rend());
  if (folders.size() > most_runs) folders.resize(most_runs);
  return folders;
}

}  // namespace

void each_earlier_run(const fs::path& job, const std::string& before,
                      const std::function<bool(const EarlierRun& run)>& see) {
  for (const fs::path& folder : folders_before(job, before)) {
    EarlierRun run{.stamp = folder.filename().string()};
    try {
      run.results = results_from_json(read_regular_file(folder / "results.json"));
    } catch (const UsageError& e) { run.problem = e.what(); }
    if (!see(run)) return;
  }
}

}  // namespace clew
