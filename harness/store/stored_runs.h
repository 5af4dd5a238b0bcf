#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace clew {

// How a run ended, in the order in which runs are given up for space.
enum class RunGrade : std::uint8_t { passed, inconclusive, violation };

// A run as retention sees it.
struct ListedRun {
  std::filesystem::path folder{};
  RunGrade ending = RunGrade::violation;  // Also if results.json is damaged.
  std::size_t newer_in_job = 0;
  bool is_latest = false;         // The newest of its job, or the target of a `latest` link.
  std::string why_untouchable{};  // Why it may be neither compressed nor deleted.
  std::string why_undeletable{};
};

// The runs of a store, or of one job in it, newest first. A run is a folder JOB/<UTC time> with a
// valid run.json that is reached without a symbolic link. Throws EnvironmentError.
std::vector<ListedRun> list_runs(const std::filesystem::path& store, const std::string& job = {});

// Deletes a run, which vanishes from the store in one step. Throws EnvironmentError.
void delete_run(const std::filesystem::path& folder);
// Completes deletions that were interrupted.
void finish_deletions(const std::filesystem::path& store);

}  // namespace clew
