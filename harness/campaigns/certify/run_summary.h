#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/oracles/claims.h"
#include "checkers/verdict.h"
#include "harness/analysis/claim_evidence.h"
#include "harness/campaigns/certify/journal.h"
#include "harness/records/server_functions.h"
#include "reports/results/results.h"

namespace clew {

// What a dossier counts besides the evidence of its runs.
namespace evidence_name {
inline constexpr const char *scenarios = "scenarios", *default_runs = "default-runs",
                            *experiments = "experiments";
}  // namespace evidence_name

// Rounds of a scenario in which a fault took effect, and those in which every step was applied.
struct ScenarioRounds {
  int played = 0, completed = 0;
};

// What a run means for a campaign.
struct RunSummary {
  DossierRun row{};
  // It is complete, each check has a verdict, and it is no control or published bug.
  bool is_evidence = false;
  // Of such a run only.
  std::string workload{};
  std::set<std::string> fault_kinds{};  // "disk" and "disk:full".
  std::map<std::string, ScenarioRounds> scenarios{};
  std::map<std::string, std::uint64_t> situations{}, faults{};
  ClaimEvidence evidence{};
  std::optional<Exam> exam{};
  std::vector<Untested> untested{};
  std::vector<Tolerated> tolerated{};

  std::set<std::string> violated{}, waived{};   // Claims.
  std::set<std::string> known{};                // Of those, what its published bug explains.
  std::set<Waiver> waivers{};                   // Those that it needs.
  std::set<std::string> anomalies{};            // Of a violation.
  std::map<std::string, std::string> doubts{};  // By claim: why this run keeps it from being held.
  std::vector<std::vector<RuledFinding>>
      defects{};  // Not waived; the leading finding of each first.
  bool has_minimized_schedule = false;

  bool counts_for(const std::string& claim) const {
    return is_evidence && !violated.contains(claim);
  }
};

// What a run's folder holds.
struct RunFiles {
  const Results* results = nullptr;
  std::string damage{};               // Why they cannot be trusted; empty: they can.
  std::set<std::int64_t> replayed{};  // Invocations whose response clew replaced.
};

RunSummary summarize_run(const CampaignJournal& journal, const JournalRun& run,
                         const RunFiles& files);

// Why the answer of clew-verify contradicts the results; empty: it does not.
std::string certificate_conflict(const VerifierAnswer& answer, const Results& results);

// A shard, with one summary for each run of its journal.
struct CampaignShard {
  CampaignJournal journal{};
  std::vector<RunSummary> runs{};
  std::vector<std::string> strays{};  // Folders of runs that the journal does not have.
  FunctionCoverage code{};            // Of its search.
  SweepGrid sweep{};                  // Likewise.
};

bool is_control(const std::string& recipe);
// Whether the run at `index` has no verdict, and no later run has taken its place.
bool awaits_repetition(const CampaignShard& shard, std::size_t index);

}  // namespace clew
