#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/verdict.h"
#include "harness/clock.h"
#include "harness/coverage.h"
#include "harness/records/server_functions.h"
#include "harness/records/sweep_grid.h"
#include "reports/results/claim.h"

namespace clew {

// A signed dossier must follow from its runs byte for byte, so a campaign records the edition of
// the rules that it ran under. Edition 1 knew no published bugs, scenarios, waivers or shares.
inline constexpr int first_dossier_edition = 1, second_dossier_edition = 2,
                     third_dossier_edition = 3, fourth_dossier_edition = 4, dossier_edition = 5;

struct HashedFile {
  std::string path{}, sha256{};
};

struct ClaimCount {
  std::string name{}, what{};
  std::uint64_t count = 0, needed = 0;
};

struct DossierClaim {
  std::string name{}, statement{};
  ClaimStatus status = ClaimStatus::not_tested;
  std::vector<std::string> reasons{};  // Why it is not held.
  std::vector<ClaimCount> counts{};    // From valid runs only.
  std::vector<std::string> controls{};
  std::vector<std::string> evidence{}, violations{};  // Ids of runs.
  std::vector<std::string> known_upstream{};          // The published bugs that violate it.
  std::vector<std::string> experiments{};             // Those that were met in enough runs.
};

// A published bug that applies to the tested version.
struct DossierBug {
  std::string name{}, title{}, link{};
  std::vector<std::string> claims{}, runs{};
  bool reproduced = false, waived = false;
  std::string outcome{};
};

struct Waiver {
  std::string what{};  // A published bug's name, or a fingerprint in which '*' stands for anything.
  std::string reason{};

  auto operator<=>(const Waiver&) const = default;
};

struct DossierWaiver {
  Waiver waiver{};
  std::vector<std::string> runs{};  // Whose violations it waives.
};

// "3 of 55 partial networks"
struct DossierShare {
  std::string what{};
  std::uint64_t count = 0, of = 0;
};

struct DossierControl {
  std::string name{}, what{}, shard{};
  bool red = false;  // For the intended reason.
  std::string outcome{};
  std::string run{};  // Empty: it never started.
};

// Runs that failed in the same way.
struct DossierFailure {
  std::vector<std::string> anomalies{}, claims{}, runs{};
  std::string sentence{};        // Of the first run.
  std::string minimized{};       // What minimizing gave; empty: there was no time for it.
  std::string schedule{};        // The minimized schedule's path in the folder, if there is one.
  std::string known_upstream{};  // The published bug that it is; empty: it is new.
  std::string run_folder{};      // Of the first run, in the dossier's. Earlier editions have none.
  std::string repeat{};          // The command that replays it; as it is made, from there.
};

// What a run counts as.
enum class RunStatus : std::uint8_t {
  valid,        // Complete and valid.
  violation,    //
  unknown,      // A check could not decide, so it may hide a violation.
  no_verdict,   // It broke, was lost or was interrupted; a repetition may replace it.
  no_evidence,  // Nothing is wrong with it, but it shows nothing.
  control_red,
  control_failed,  // Green, or red for another reason than the intended one.
  waived,          // Each of its violations is waived.
};
std::string_view to_string(RunStatus status);  // "valid", "no-verdict" ...

struct DossierRun {
  std::string id{}, recipe{};
  RunStatus status = RunStatus::no_verdict;
  std::string detail{};
  std::string folder{};  // Relative to the dossier; empty: it has none.
  bool has_report = false;
  int nodes = 0;
  std::uint64_t seed = 0, operations = 0, faults = 0;
  Nanos load{};
  std::string settings{}, repeat{};
  bool certified = false;     // clew-verify confirmed its certificate.
  std::string certificate{};  // What clew-verify said; empty: there is no certificate.
};

struct DossierShard {
  std::string name{}, state{}, started{}, machine{};
  Nanos budget{}, spent{};
};

// Everything that certification.json and certification.html say.
struct Dossier {
  std::string batch{}, system{}, version{}, options{}, clew_version{};
  std::uint64_t seed = 0;
  std::vector<HashedFile> files{};  // The servers and the description.
  std::vector<DossierShard> shards{};
  std::vector<DossierClaim> claims{};
  std::vector<DossierControl> controls{};
  std::vector<DossierFailure> failures{};
  std::vector<DossierRun> runs{};
  std::vector<Reached> situations{}, faults{};
  std::vector<Untested> untested{};
  std::vector<Tolerated> tolerated{};  // In the runs that count as evidence.
  std::string checksums{};             // The SHA-256 of SHA256SUMS.
  int edition = dossier_edition;
  std::vector<DossierBug> bugs{};
  std::vector<DossierWaiver> waivers{};
  std::vector<DossierShare> shares{};
  Nanos budget_needed{};  // For the evidence that is missing; zero: more time would not help.
  std::vector<std::string> simulated{};  // A sentence for each shard that tried the simulator.
  FunctionCoverage code{};               // Of those searches.
  SweepGrid sweep{};                     // Likewise.

  // 1 if a claim is violated without a waiver, else 2 if one that applies is not tested, else 0.
  int exit_code() const;
  std::string result() const;  // In one sentence.
  std::string can_it_ship() const;
  std::string budget_advice() const;  // Empty without a `budget_needed`.
};

// What a dossier cannot show, in sentences.
const std::vector<std::string>& dossier_limits();

std::string dossier_json(const Dossier& dossier);  // "schema":"clew.certification/1"
// `digest`: the SHA-256 of that JSON.
std::string dossier_page(const Dossier& dossier, const std::string& digest);
std::string dossier_text(const Dossier& dossier);
std::string shares_text(const Dossier& dossier);

// The name of a status as people read it: "not tested".
std::string status_words(std::string_view name);

}  // namespace clew
