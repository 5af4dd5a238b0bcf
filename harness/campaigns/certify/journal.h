#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "reports/certification/dossier.h"

namespace clew {

// A scenario that the system and its cluster can run.
struct CampaignScenario {
  std::string name{};
  std::vector<std::string> claims{};  // That it attacks.
  bool steered = true;  // Only in the journal, where earlier releases had some that were not.
  bool needs_quick_recovery = false;  // A system that restarts slowly is spared it.
};

// A published bug that breaks a claim in the tested version.
struct CampaignBug {
  std::string name{}, title{}, link{};
  std::vector<std::string> claims{}, findings{};
  bool certain = true;     // Otherwise the version is not known, and may not have it.
  std::string obstacle{};  // Why it cannot run; empty: it can.

  std::string recipe() const { return "bug-" + name; }
};

// The system that a campaign tests, and which claims apply to it.
struct CampaignSubject {
  std::string system{}, version{};
  std::string options{};  // Of clew test, without credentials.
  std::vector<HashedFile> files{};
  std::string clew_version{};
  bool has_leader = false, has_membership = false, has_alarms = false;
  int upgrades = 0;                  // For each node, from the first version to the last.
  std::string not_durable{};         // Why it may lose acknowledged writes; empty: it may not.
  std::vector<Untested> left_out{};  // What no run will cover.
  int edition = dossier_edition;
  std::vector<CampaignBug> bugs{};
  // All that the runs could cover.
  std::vector<CampaignScenario> scenarios{};
  std::vector<std::string> faults{};  // "kill", "disk:full"
  std::vector<std::string> workloads{}, recipes{};
  std::vector<int> network_sizes{};            // Of the clusters that get partial networks.
  std::vector<std::string> lacks{}, claims{};  // See SystemFacts.
  std::string build{};  // See ServerBuild::portable_digest(); empty: not known.

  const CampaignBug* bug_of(const std::string& recipe) const;  // Null for any other recipe.
};

// What differs between two subjects whose runs must not be mixed; empty: nothing.
std::string subject_difference(const CampaignSubject& a, const CampaignSubject& b);

// What clew-verify said of a run's certificate.
struct VerifierAnswer {
  int exit_code = -1;  // -1: there is no certificate.
  std::string text{};
};

// One run. It is in the journal before it starts, so that it cannot vanish.
struct JournalRun {
  static constexpr int lost = -1;  // As exit code: it was killed.

  int number = 0;
  std::string recipe{};
  int nodes = 0;
  std::uint64_t seed = 0;
  Nanos load{};

  bool ended = false;
  int exit_code = lost;
  std::string trouble{};
  Nanos took{};
  std::string digest{};  // Of its history, results and certificate when it ended.
  VerifierAnswer verifier{};
  std::string minimized{};  // What minimizing gave; empty: it was not tried.

  std::string folder() const;              // In the shard's folder: "runs/007-clocks".
  std::string minimized_schedule() const;  // Likewise.
};

// All that one shard did: campaign.json in its folder.
struct CampaignJournal {
  CampaignSubject subject{};
  std::string batch{};
  std::uint64_t seed = 0;
  int shard = 1, shards = 1;
  std::string started{}, machine{};
  Nanos budget{}, spent{};
  bool finished = false;  // It used up its budget.
  std::vector<JournalRun> runs{};
  std::vector<Waiver> waivers{};
  Nanos budget_needed{};    // See Dossier::budget_needed.
  std::string simulated{};  // What its search in the simulator did; empty: it has made none.
  std::vector<HashedFile>
      loaded{};  // The libraries and jars of its servers, besides the subject's files.

  std::string folder() const;            // "2-of-5"
  std::string run_id(int number) const;  // "7", or "2.7" in one of several shards.
};

inline constexpr const char* campaign_journal_file = "campaign.json";
// Of a run that a search has found. It can violate a claim, and is no evidence for one.
inline constexpr const char* simulated_recipe = "simulated";
inline constexpr const char* matrix_recipe =
    "matrix";  // Likewise, of a run that a matrix has made.
inline constexpr int most_campaign_shards = 10'000;

std::string campaign_journal_json(const CampaignJournal& journal);
// Throws UsageError that names `file`.
CampaignJournal parse_campaign_journal(const std::string& text, const std::string& file);

}  // namespace clew
