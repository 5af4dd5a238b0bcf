#pragma once

#include <functional>
#include <iosfwd>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/oracles/claims.h"
#include "checkers/oracles/final_reads.h"
#include "checkers/ruling/finding.h"
#include "checkers/ruling/ruled_finding.h"
#include "checkers/verdict.h"
#include "harness/alarm.h"
#include "harness/coverage.h"
#include "harness/cpu_wait.h"
#include "harness/fault_record.h"
#include "harness/history.h"
#include "harness/known_issue.h"
#include "harness/line_matcher.h"
#include "harness/member_state.h"
#include "harness/promise.h"
#include "harness/records/groups.h"
#include "harness/records/records.h"
#include "harness/registry.h"
#include "harness/system_facts.h"
#include "harness/verbs.h"

namespace clew {

// What a run recorded beside its history.
struct RunEvidence {
  using LogReader = std::function<void(const std::string& node, std::string_view line)>;
  using FileReader =
      std::function<void(const std::string& node, const std::string& name, std::istream& text)>;

  std::vector<std::string> nodes{};
  std::vector<Verb> verbs{};
  std::vector<FaultRecord> faults{};
  std::vector<LeaderSpan> leaders{};
  std::vector<SeenState> members{};
  std::vector<CpuWait> cpu_waits{};
  // Passes on at least the lines that a copy of the skimmer picks from each log.
  std::function<void(const LogSkimmer&, const LogReader&)> read_logs =
      [](const LogSkimmer& /*wanted*/, const LogReader& /*none*/) {};
  // When a node first logged this line, on the run's clock; `never` if that is not known.
  std::function<Nanos(const std::string& node, const std::string& line)> logged_at =
      [](const std::string& /*node*/, const std::string& /*line*/) { return never; };
  std::vector<Alarm> alarms{};                 // See SystemFacts.
  std::string elected_words{};                 // Likewise.
  std::vector<std::string> exits_by_design{};  // Likewise.
  std::string why_incomplete{};                // Empty: the run went to its end.
  FinalReadCoverage final_reads{};
  Nanos time_limit{};            // Of the load.
  bool knows_all_faults = true;  // False where others run the cluster, and may break it.
  Records records{};
  // Files that servers and clients wrote beside the logs: those whose name begins with `prefix`.
  std::function<void(std::string_view prefix, const FileReader&)> read_node_files =
      [](std::string_view /*prefix*/, const FileReader& /*none*/) {};
  std::optional<std::string> failed_trial{};  // See FailedTrial.
  bool is_toml_system = false;
  Waivers waivers{};
  std::vector<Verdict> verdicts{};       // Of the oracles that rank before the one that is asked.
  std::vector<RuledFinding> findings{};  // Likewise.

  // Tells whether an operation is a write.
  std::function<bool(const std::string& f)> is_write() const {
    return [this](const std::string& f) { return changes(verbs, f); };
  }
  bool was_aborted = false;     // clew was killed, or its environment failed.
  bool is_in_progress = false;  // Then it has only the nodes, faults and waivers so far.
  // See Results.
  Promise promise{};
  std::optional<Promise> promise_with_power{};
  bool expects_promised = false;
  std::map<std::string, std::vector<std::string>> roles{};
  GroupHistory groups{};
  LogPatterns log_patterns{};
  // Logs and node files are the servers' own text. Whatever a finding repeats of it goes through
  // this first, which masks the secrets.
  std::function<std::string(std::string_view)> quote = [](std::string_view text) {
    return std::string(text);
  };
};

// A check of every run, whatever its workload: one file here that ends with a Register<Oracle, X>.
// One that also acts during the run has a folder in harness/checks.
class Oracle {
 public:
  virtual ~Oracle() = default;

  // Nothing if the run gave it nothing to check. It reports all that it finds, whatever the faults
  // were: checkers/ruling decides what counts.
  virtual std::optional<Observation> observe(const History& history,
                                             const RunEvidence& run) const = 0;
  // What the rules make of that.
  std::optional<Verdict> check(const History& history, const RunEvidence& run) const;
  // Adds what it saw the run reach, and what it could not check.
  virtual void cover(const RunEvidence& /*run*/, Coverage& /*coverage*/) const {}
  // The first words of a report whose first violation is this one.
  virtual std::string_view headline(const Verdict& /*invalid*/) const { return "INVALID"; }
  // Where its findings happen, if not in the cluster under test: "in a copy of the node".
  virtual std::string_view setting() const { return {}; }
  // The check under whose name people see this one, since they could not tell the two apart.
  virtual std::string_view part_of() const { return {}; }
  // False if it checks the run itself, such as whether it went to its end.
  virtual bool checks_system() const { return true; }
  // True if it reads logs or node files, which are masked after the run's own check.
  virtual bool reads_node_files() const { return false; }
  // True if a system that is allowed to lose acknowledged writes may fail it.
  virtual bool fails_if_writes_are_lost() const { return false; }
  // The claim that it checks, and the one that this violation refutes.
  virtual const char* claim() const { return claim_name::linearizability; }
  virtual const char* refuted_claim(const RuledFinding& /*finding*/) const { return claim(); }
};

using OracleRegistry = Registry<Oracle>;

// The verdict that only a run which did not go to its end has.
inline constexpr std::string_view completion_checker = "completion";

// How its cause ends if the run itself gave up.
inline constexpr std::string_view ended_by_finding = "--fail-fast or a crash ended it";

// Null if no oracle has that name.
inline std::unique_ptr<Oracle> oracle_named(std::string_view name) {
  const auto& oracles = OracleRegistry::instance().entries();
  const auto found = oracles.find(name);
  return found == oracles.end() ? nullptr : found->second.make({});
}

}  // namespace clew
