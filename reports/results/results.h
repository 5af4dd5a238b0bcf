#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checkers/verdict.h"
#include "harness/coverage.h"
#include "harness/fault_record.h"
#include "harness/known_issue.h"
#include "harness/promise.h"
#include "harness/records/calibration.h"
#include "harness/records/groups.h"
#include "harness/verb.h"
#include "reports/results/claim.h"
#include "reports/results/finding.h"

namespace clew {

// How many operations ended how.
struct Tally {
  std::uint64_t ok = 0, fail = 0, info = 0;
  std::uint64_t total() const { return ok + fail + info; }
};

// One stretch of the run. Charts draw these; percentiles are of ok operations, 0 where there are
// none.
struct TimeBin {
  Nanos from{}, to{};
  Tally ops{};
  Nanos p50{}, p95{}, p99{}, max{};
};

struct Performance {
  std::vector<TimeBin> bins{};  // At most 120, all of one width.
  Nanos p50{}, p95{}, p99{}, max{};
  Nanos p99_quiet{}, p99_fault{};  // Outside and inside of verified faults.
  Nanos longest_outage{};          // Longest time without an acknowledged change.
  Nanos outage_from{};
  Nanos longest_read_outage{};  // The same for answered reads.
  Nanos read_outage_from{};
  double ok_per_second = 0;
};

// How fast there was progress again around one fault; `never`: there was none.
struct FaultImpact {
  std::string id{};
  Nanos progress_after = never;   // Since it was applied, while it was in force.
  Nanos recovered_after = never;  // Since it was healed.
  bool tried_after_heal = false;  // Otherwise nothing can be said about recovery.
  bool alone = false;             // No other fault was in force until then.
};

struct Recovery {
  std::vector<FaultImpact> faults{};
  // Stretches that tested the claim (n-1)/2, and how it was broken.
  std::uint64_t minority_down = 0, majority_down = 0;
  std::vector<std::string> broken_claims{};
};

// A condition on the figures of a run: "recovery<10s".
struct Gate {
  std::string text{};  // As typed.
  std::string name{};
  Nanos limit{};
  bool held = false;
  bool skipped = false;  // It cannot apply to this run: neither held nor failed.
  std::string measured{};
};

// Of the keys that may have been written; 0 where the workload has no final reads.
struct FinalReads {
  std::uint64_t keys = 0, unread = 0;
};

// What the server or the client program replied to an operation of a counterexample.
struct ShownResponse {
  std::int64_t op = -1;  // Its invocation in the history file.
  std::string response{};
  std::string place{}, rule{};  // What classified it: "my.toml:29", "absent = 404".
  std::string key{}, text{};    // Only of a failed write, which is none of the calls.
};

// One of several consensus groups, over a whole run.
struct GroupSummary {
  std::string name{};
  std::vector<std::string> replicas{};  // At the end; empty if they are not known.
  std::uint64_t keys = 0;               // That are known to be in it.
  std::uint64_t aimed = 0;              // Faults that were aimed at it, and took effect.
  std::uint64_t leader_hits = 0;        // Faults that hit its leader, whatever their aim.
  int leader_changes = 0;
  std::uint64_t logged_elections = 0;     // The check raft-logs has compared their terms.
  Nanos longest_outage{}, outage_from{};  // In which all its writes failed.
  Nanos longest_stall{};                  // Likewise, while a fault left it a majority.
};

// Everything that a report says. results.json is this, and every other report
// is rendered from it and from nothing else.
struct Results {
  // What was run.
  std::string system{};  // "etcd"; empty for a foreign history.
  std::string system_version{};
  std::string workload{};
  std::vector<Verb> verbs{};  // Of the workload; empty: nobody declared them.
  std::string nemesis{};      // As given on the command line: "partition,kill:leader".
  std::uint64_t seed = 0;
  std::vector<std::string> nodes{};
  int concurrency = 0;
  Nanos time_limit{};
  std::string started{};  // UTC stamp.
  Nanos zero{};  // What the wall clock said at time 0 of the run, since 1970; 0: not known.
  std::string clew_version{};
  std::vector<std::pair<std::string, std::string>>
      environment{};  // "kernel" -> "6.18", for people.
  // Those that change what is tested, on one line: only runs that agree in it are compared.
  std::string options{};
  std::optional<std::string> mode{};  // See RunInfo.
  Promise promise{};                  // Of the system, in the mode that it ran in.
  // What it promises while no majority loses power, where that is more.
  std::optional<Promise> promise_with_power{};
  bool expects_promised = false;  // Judged by it, not by linearizability: --expect promised.
  std::string repeat_command{};   // Runs the same plan again.
  std::string check_command{};    // Judges the recorded history again, no cluster needed.

  // What came out.
  Outcome outcome = Outcome::unknown;
  Cause cause{};  // Of unknown: "time limit", "vacuous: no fault took effect", "interrupted".
  std::string sentence{};  // The verdict in one sentence.
  int exit_code = 2;
  std::vector<Claim> claims{};  // None in the results of releases before 0.7.0.
  std::vector<Verdict> verdicts{};
  std::vector<RuledFinding> findings{};     // The earliest first.
  std::optional<LostWrites> lost_writes{};  // Of a violation, where the model allows counting.
  std::vector<std::string> stale_keys{};    // That fail only because reads were stale; sorted.
  std::vector<std::string> vacuous{};       // What was asked for and did not happen.
  std::vector<std::string> warnings{};

  // What happened.
  Nanos duration{};  // From the first invocation to the last completion.
  Tally ops{};
  std::map<std::string, Tally> by_function{};
  std::map<std::string, Tally> by_node{};
  std::map<std::string, std::uint64_t> errors{};  // By text, most frequent 50.
  std::vector<FaultRecord> faults{};
  std::vector<LeaderSpan> leaders{};
  int leader_changes = 0;
  FinalReads final_reads{};
  Nanos final_reads_from = never;
  Coverage coverage{};
  std::optional<Calibration> calibration{};
  Performance performance{};
  Recovery recovery{};
  std::vector<KnownIssue> known_issues{};  // In force for this run; see waivers.h.
  std::vector<Gate> gates{};
  std::map<std::string, std::string>
      files{};                             // Name in the run's folder -> "sha256:...", where known.
  std::vector<ShownResponse> responses{};  // Of a TOML-defined system, in order of invocation.
  std::vector<Tolerated> tolerated{};
  std::vector<std::string> known_bugs{};  // Those of SystemFacts that its findings match.
  std::map<std::string, std::vector<std::string>> roles{};  // The nodes of each, if there are any.
  bool is_leaderless = false;  // Every node may take writes. Only for the diagnosis; not stored.
  std::vector<GroupSummary> groups{};  // Empty for a plain cluster.
  std::string log_group{};  // A regular expression that captures the group of a log line.
  std::shared_ptr<const GroupHistory> group_history{};  // Only for the diagnosis too.
};

// Whether the rules have left a violation of this one of its verdicts, waived or not.
bool has_finding(const Results& results, const Verdict& verdict);
// Whether the check failed, and a weaker model that the run is judged by allows all of that.
bool is_allowed_by_model(const Results& results, const Verdict& verdict);

// Whether linearizability is more than this run is asked for.
inline bool judged_by_weaker(const Results& results) {
  return results.expects_promised && results.promise.weaker();
}

// results.json, "schema":"clew.results/1". Reading throws UsageError with what is wrong and where.
std::string results_to_json(const Results& results);
Results results_from_json(const std::string& text);

}  // namespace clew
