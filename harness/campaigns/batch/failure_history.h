#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "reports/results/batch.h"
#include "reports/results/digest.h"

namespace clew {

// The earlier runs of a store, and how they failed. Reads at most the latest 200 of a job, once.
class FailureHistory {
 public:
  // Only runs that began before `before`, a UTC stamp, count.
  explicit FailureHistory(std::string before) : before_(std::move(before)) {}

  // Only runs with the same options are compared: that reads are stale where that was asked for
  // says nothing of others. fresh: none failed so. returned: one with the same faults did, but none
  // of the last `window`. known: otherwise. `job` is the folder of the runs with this one's name.
  // Violations are compared by their causes, other failures by their fingerprints.
  Novelty novelty(const std::filesystem::path& job, const Results& run,
                  const std::string& fingerprint, std::size_t window);
  // What had to be left out, and why; a line each.
  const std::vector<std::string>& left_out() const { return left_out_; }

 private:
  struct Run {
    Digest digest{};
    std::set<std::string> fingerprints{};
    std::vector<std::string> causes{};
  };
  const std::vector<Run>& runs_of(const std::filesystem::path& job);

  std::string before_;
  std::map<std::filesystem::path, std::vector<Run>> jobs_;  // Latest first.
  std::vector<std::string> left_out_{};
};

}  // namespace clew
