#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/records/server_functions.h"
#include "harness/records/sweep_grid.h"
#include "reports/diagram/diagram.h"
#include "reports/exploration/comparison.h"
#include "reports/results/batch.h"
#include "reports/results/headline.h"
#include "reports/results/results.h"
#include "reports/results/wilson.h"

namespace clew {

inline constexpr const char* explorations_folder = "explore";  // In the store.

// Two bugs can share a symptom, so a group of runs keeps a few examples beside its first.
struct OtherRun {
  static constexpr std::size_t most_kept = 10;

  std::string text{}, command{};
  std::filesystem::path folder{};  // Of a run without a verdict, if it was stored.
};

// The runs of a search that have failed for one cause, in the same circumstances.
struct ExploredFinding {
  std::string cause{};  // "stale-read"
  Results results{};    // Of the stored run; until there is one, of the first.
  Nanos found_after{};
  std::uint64_t runs = 1;
  std::size_t faults_at_first = 0, faults = 0;
  std::string command{};  // Runs the smallest plan so far.
  std::filesystem::path folder{};
  std::optional<bool> repeats{};  // Whether that command failed again; nothing if it has not run.
  std::string lab_command{};      // Runs a simulated finding in the lab, if the lab can.
  Rate in_lab{};
  std::string why_not_in_lab{};
  std::vector<OtherRun> others{};
  std::optional<Rate> bug_rate{};  // Of the bug file in `folder`, if there is one.
  std::string circumstances{};     // Of its first run; see circumstances_of().
  // If no run showed it first: the failure before it. `results` then has only its own verdicts.
  std::string follows{};
  std::string difference{};  // Where a second run differed, with the likeliest cause.
  Diagram diagram{};         // Of the stored run.
  // With a corpus: against the earlier searches, and the first build that showed it.
  std::optional<Novelty> novelty{};
  std::string first_seen{};

  std::string title() const;  // "lost-write at a new leader"
  bool is_news() const { return novelty != Novelty::known; }
};

// A finding of earlier searches that this one has not seen.
struct AbsentFinding {
  std::string cause{}, last_seen{};
  bool was_confirmed = false;
  std::uint64_t passes = 0, needed = 0;  // Of its plan, under new seeds; so many show it gone.
  std::string obstacle{};                // Why it could not be tried.

  std::string sentence() const;
};

inline void fields(JsonFields& json, AbsentFinding& it) {
  json("cause", it.cause)("last_seen", it.last_seen)("confirmed", it.was_confirmed);
  json("passes", it.passes)("needed", it.needed)("obstacle", it.obstacle);
}

// The runs that have ended without a verdict for one reason.
struct ExploredTrouble {
  static constexpr const char* overdue = "overdue";  // The pattern of runs that did not end.

  std::string pattern{};  // What they have in common.
  std::string text{};     // Of the first, as is the rest.
  int exit_code = 2;
  std::uint64_t runs = 0;
  std::string command{};
  std::vector<OtherRun> others{};
  // The system did something abnormal. Otherwise the runs only showed too little.
  bool is_abnormal = false;
  std::filesystem::path folder{};  // Empty if the run made none.
};

// What one source of rounds has played.
struct ExploredSource {
  std::string name{};
  std::uint64_t rounds = 0;
  Nanos took{};  // In real time, by all jobs together. The first run is not counted.
};

// What `clew explore` has done. Runs that calibrate or minimize are not counted.
struct Exploration {
  static constexpr std::size_t most_listed_runs = 100'000;

  struct Run {
    std::uint64_t seed = 0;
    int exit_code = 0;
    Nanos took{};
  };

  std::string system{}, system_version{}, workload{};
  std::uint64_t seed = 0;
  std::string started{}, program{};
  std::string batch{}, shard{};        // "nightly-42" and "2/5". Merged shards have no `shard`.
  std::vector<std::string> missing{};  // A sentence for each shard that is not complete.
  Nanos budget{}, took{};              // In real time.
  Nanos election{}, virtual_time{};
  bool is_finished = false;
  bool is_simulated = true;  // Otherwise it ran in the lab.
  int interrupt = 0;         // The exit code of a signal.

  std::uint64_t passed = 0, failed = 0, inconclusive = 0, operations = 0, elections = 0;
  std::uint64_t cut_off = 0;  // Runs that were under way at the end, or were only slow.
  std::vector<Run> runs{};
  std::vector<ExploredFinding> findings{};
  std::vector<ExploredTrouble> troubles{};
  std::map<std::string, std::uint64_t> waived{};  // Runs, by the reason of the known issue.

  std::vector<Claim> claims{};  // Of all runs together, before the experiments count.
  std::optional<Exam> exam{};   // Likewise. Searches of releases before 0.8.0 have none.
  std::vector<std::string> required_faults{};  // It is no pass unless each has taken effect.
  std::vector<Reached> situations{};
  std::map<std::string, Nanos> reached_after{};   // Of those that were reached, by name.
  std::map<std::string, std::uint64_t> faults{};  // How often each took effect.
  std::optional<std::vector<Untested>> untested{};
  // Of so many runs that reported their gaps, how many had each that has no code; by
  // text_pattern().
  std::uint64_t runs_with_coverage = 0;
  std::map<std::string, std::uint64_t> runs_with_gap{};
  Nanos minimizing{};  // The part of `took` that went into minimizing and storing findings.
  std::vector<Tolerated> tolerated{};
  FunctionCoverage code{};  // Once the search has ended.
  SweepGrid sweep{};
  std::vector<ExploredSource> sources{};
  std::string build{};         // The digest of the servers.
  std::string shared_build{};  // Of a shard: that digest without the operating system's files.
  std::string mode{};          // The options of the system that the user gave.
  // With a corpus.
  std::vector<AbsentFinding> absent{};
  BuildComparison comparison{};

  std::uint64_t run_count() const { return passed + failed + inconclusive; }
  bool has_overdue_run() const;
  bool has_abnormal_run() const;
  // What it set out to test and has not; empty if there is nothing.
  std::string shortfall() const;
  std::vector<Claim> examined_claims() const;  // As it reports them.
  int exit_code() const;
};

// The finding that a run with this failure belongs to; null if it is a new one. Without
// `circumstances`, any will do.
ExploredFinding* finding_with(std::vector<ExploredFinding>& findings, const Results& run,
                              const std::optional<std::string>& circumstances = {});

// Adds the counts, coverage and findings of a search that ran beside it.
void merge(Exploration& all, const Exploration& part);
// Adds the gaps of a further run.
void merge_gaps(Exploration& all, const std::vector<Untested>& gaps);

// One of `untested` that only some runs had.
struct PartialGap {
  Untested gap{};
  std::uint64_t runs = 0;
};
std::vector<PartialGap> partial_gaps(const Exploration& exploration);
std::vector<Untested> gaps_of_all_runs(const Exploration& exploration);  // The others.

// ---- Wording

Headline exploration_headline(const Exploration& exploration);
std::string exploration_title(const Exploration& exploration);   // "etcd 3.7.5 register"
std::string exploration_totals(const Exploration& exploration);  // "412 simulated runs, ..."
std::string exploration_origin(const Exploration& exploration);  // "seed 7"
std::string source_summary(const Exploration& exploration);      // "sweep 120 in 61 s, ..."
// Of a stored run: its report, or else its folder.
std::filesystem::path page_of_run(const std::filesystem::path& run);
// Empty unless the simulator was so slow that the lab would play more rounds.
std::string lab_advice(const Exploration& exploration);
std::string repeat_command(const Exploration& exploration, const ExploredFinding& finding);
// Label and text of each line under a finding.
std::vector<std::pair<std::string, std::string>> finding_facts(const Exploration& exploration,
                                                               const ExploredFinding& finding);

// ---- Renderings. `folder` is that of the search.

std::string exploration_progress(const Exploration& exploration);
std::string exploration_text(const Exploration& exploration, const std::filesystem::path& folder);
std::string exploration_page(const Exploration& exploration, const std::filesystem::path& folder);
std::string exploration_markdown(const Exploration& exploration,
                                 const std::filesystem::path& folder);
std::string exploration_json(const Exploration& exploration);  // "schema":"clew.exploration/1"
std::string exploration_progress_json(const Exploration& exploration);
std::string exploration_junit(const Exploration& exploration);

// The reverse of exploration_json(), without the findings' results. Throws UsageError.
Exploration exploration_from_json(const std::string& text);

}  // namespace clew
