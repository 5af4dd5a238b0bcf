#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/oracles/final_reads.h"
#include "checkers/verdict.h"
#include "harness/alarm.h"
#include "harness/coverage.h"
#include "harness/fault_record.h"
#include "harness/history.h"
#include "harness/member_state.h"
#include "harness/registry.h"
#include "harness/store/cpu_wait.h"
#include "harness/verbs.h"

namespace clew {

// What a run recorded beside its history.
struct RunEvidence {
  using LogReader = std::function<void(const std::string& node, const std::string& line)>;

  std::vector<std::string> nodes{};
  std::vector<Verb> verbs{};
  std::vector<FaultRecord> faults{};
  std::vector<LeaderSpan> leaders{};
  std::vector<SeenState> members{};
  std::vector<CpuWait> cpu_waits{};
  std::function<void(const LogReader&)> read_logs = [](const LogReader& /*none*/) {};
  // When a node first logged this line, on the run's clock; `never` if that is not known.
  std::function<Nanos(const std::string& node, const std::string& line)> logged_at =
      [](const std::string& /*node*/, const std::string& /*line*/) { return never; };
  std::vector<Alarm> alarms{};   // See RaisesAlarms.
  std::string elected_words{};   // See LogsElections.
  std::string why_incomplete{};  // Empty: the run went to its end.
  FinalReadCoverage final_reads{};
  std::string folder{};          // Of the run; empty where only one key is checked.
  Nanos time_limit{};            // Of the load.
  bool knows_all_faults = true;  // False where others run the cluster, and may break it.

  // Tells whether an operation is a write.
  std::function<bool(const std::string& f)> is_write() const {
    return [this](const std::string& f) { return changes(verbs, f); };
  }
};

// A check of every run, whatever its workload: one file here that ends with a Register<Oracle, X>.
class Oracle {
 public:
  virtual ~Oracle() = default;

  // Nothing if the run gave it nothing to check. The verdict gets the oracle's name.
  virtual std::optional<Verdict> check(const History& history, const RunEvidence& run) const = 0;
  // Adds what it saw the run reach, and what it could not check.
  virtual void cover(const RunEvidence& /*run*/, Coverage& /*coverage*/) const {}
  // The first words of a report whose first violation is this one.
  virtual std::string_view headline(const Verdict& /*invalid*/) const { return "INVALID"; }
  // False if it checks the run itself, such as whether it went to its end.
  virtual bool checks_system() const { return true; }
  // True if a system that is allowed to lose acknowledged writes may fail it.
  virtual bool fails_if_writes_are_lost() const { return false; }
};

using OracleRegistry = Registry<Oracle>;

// The verdict that only a run which did not go to its end has.
inline constexpr std::string_view completion_checker = "completion";

// Null if no oracle has that name.
inline std::unique_ptr<Oracle> oracle_named(std::string_view name) {
  const auto& oracles = OracleRegistry::instance().entries();
  const auto found = oracles.find(name);
  return found == oracles.end() ? nullptr : found->second.make({});
}

}  // namespace clew
