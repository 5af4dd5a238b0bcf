#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/campaigns/certify/recipes.h"
#include "harness/campaigns/launcher/test_identity.h"
#include "harness/cli/options/run_command.h"
#include "harness/cli/options/test_arguments.h"

namespace clew {

// The system of a campaign as the user named it, and the recipes that can run on it.
class CampaignTarget {
 public:
  // `options`: of clew test, for every run. Fetches and starts nothing. Throws UsageError.
  CampaignTarget(const std::string& system, const std::vector<std::string>& options);

  // Fetches the servers, records their version and hashes, and keeps the published bugs of that
  // version. Throws EnvironmentError.
  void prepare(bool quiet);
  // Throws EnvironmentError if a server's program or the description has changed since.
  void need_unchanged() const;

  const CampaignSubject& subject() const { return subject_; }
  const std::vector<Recipe>& recipes() const { return recipes_; }

  // "test", the system and its options. A schedule is written into `folder`.
  RunCommand command(const Recipe& recipe, int nodes, Nanos load,
                     const std::filesystem::path& folder) const;
  RunCommand search_command() const;  // Of clew explore.

 private:
  void keep_possible(std::vector<Recipe> recipes);
  std::string obstacle_to(Recipe& recipe) const;
  void list_scenarios();
  void choose_bugs(const std::string& version);
  std::vector<HashedFile> hashed_files() const;

  TestArguments test_;
  std::string last_version_{};  // The system's word for runs without an upgrade.
  bool fixed_nodes_ = false, expects_promised_ = false;
  CampaignSubject subject_{};
  ServerBuild build_{};
  std::vector<Recipe> recipes_{};
  std::vector<std::filesystem::path> programs_{};
  std::vector<HashedFile> images_{};  // With their digests.
};

}  // namespace clew
