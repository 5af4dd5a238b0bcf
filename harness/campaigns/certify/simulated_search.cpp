#include "harness/campaigns/certify/simulated_search.h"

#include <algorithm>

#include "harness/campaigns/launcher/launcher.h"
#include "harness/io/regular_file.h"
#include "reports/wording.h"

namespace clew {

SimulatedSearch search_in_simulator(RunCommand command, Nanos budget, std::uint64_t seed,
                                    const std::filesystem::path& store,
                                    const std::stop_token& stop) {
  namespace fs = std::filesystem;
  constexpr Nanos time_to_store = std::chrono::minutes(2);
  command.set("budget", std::to_string(std::chrono::ceil<std::chrono::seconds>(budget).count()));
  command.set("seed", std::to_string(seed)).set("store", fs::absolute(store));
  const RunRecord child = launch_clew({.words = command.arguments({"explore"}),
                                       .deadline = Clock::now() + budget + time_to_store,
                                       .time_to_save = time_to_store},
                                      stop);
  SimulatedSearch search{.summary = "No search was made: " + child.message};
  std::vector<fs::path> links, files;
  std::error_code error;
  for (const auto& entry : fs::recursive_directory_iterator(store, error)) {
    if (entry.is_symlink()) links.push_back(entry);
    if (entry.path().filename() == "exploration.json") files.push_back(entry);
  }
  for (const fs::path& link : links) fs::remove(link);
  if (files.empty()) return search;
  const Exploration done = exploration_from_json(read_regular_file(std::ranges::max(files)));
  if (!done.is_finished && done.run_count() == 0) return search;
  return {exploration_totals(done) + " " + counted(done.findings.size(), "finding") + "; " +
              counted(done.inconclusive, "run") + " without a verdict.",
          done.findings};
}

}  // namespace clew
