#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace clew {

// What harness/analysis/claim_evidence.h counts in a run. Dossiers store these names.
namespace evidence_name {
inline constexpr const char *successes = "successes", *operations = "operations",
                            *minority_failures = "minority-failures", *partitions = "partitions",
                            *crashes = "crashes", *blackouts = "majority-power-losses",
                            *writes = "writes", *final_reads = "final-reads",
                            *keys_read = "keys-read", *outlasted = "outlasted-faults",
                            *networks = "networks", *known_terms = "known-terms",
                            *elections = "elections", *examinations = "examinations",
                            *examined_runs = "examined-runs", *member_changes = "changes",
                            *upgraded_servers = "upgraded-servers",
                            *rolling_upgrades = "rolling-upgrades", *healthy_runs = "runs",
                            *healthy_nodes = "nodes", *restarts = "restarts",
                            *gray_failures = "gray-failures";
}  // namespace evidence_name

// Runs that must fail on any system.
namespace control_name {
inline constexpr const char *replayed_read = "control-replayed-read",
                            *lying_fsync = "control-lying-fsync";
}  // namespace control_name

struct NeededEvidence {
  const char* name = "";
  const char* what = "";         // "crashes and power losses"
  std::uint64_t in_dossier = 0;  // The least, in all its runs together.
  // Set if a run needs some too: why it has none.
  const char* why_none = nullptr;
};

// A claim, for runs, searches and dossiers alike. Besides its evidence it needs each experiment
// that names it: see Exam.
struct ClaimDefinition {
  const char* name = "";
  const char* statement = "";
  // A run reports the count of the last one that it needs.
  std::vector<NeededEvidence> evidence{};
  std::vector<std::string> controls{};  // That a dossier needs.
  std::string key{};                    // What a system's file needs for it, if anything.
};

// In so many runs of a dossier must each experiment be met.
inline constexpr std::uint64_t experiment_runs_in_dossier = 2;

const std::vector<ClaimDefinition>& claim_definitions();
const ClaimDefinition* claim_definition(std::string_view name);  // Null for an unknown one.

}  // namespace clew
