#pragma once

#include <map>
#include <string>
#include <vector>

#include "checkers/oracles/oracle.h"
#include "harness/records/incident.h"
#include "tests/support/ruled.h"

namespace clew::testing {

// Logs and a history for the oracle server-health.
class LoggedAlarms {
 public:
  explicit LoggedAlarms(std::vector<Alarm> alarms) : alarms_(std::move(alarms)) {}

  void hear(const std::string& node, const std::string& line) { lines_.emplace_back(node, line); }
  void declare(const std::string& entry) { declared_.push_back(entry); }
  void hear(History history) { history_ = std::move(history); }

  // `times`: of the panics, by node. By default each line comes at the first nanosecond.
  VerdictWithFindings verdict(
      const std::vector<FaultRecord>& faults,
      const std::map<std::string, std::vector<Nanos>>& times = {},
      const decltype(RunEvidence::logged_at)& logged_at = RunEvidence().logged_at) const {
    RunEvidence run{.faults = faults, .logged_at = logged_at, .alarms = alarms_};
    run.exits_by_design = declared_;
    run.log_patterns = patterns;
    run.read_logs = [&](const LogSkimmer& /*wanted*/, const RunEvidence::LogReader& read) {
      for (const auto& [node, line] : lines_) read(node, line);
    };
    run.records.set(exception_times);
    std::vector<PanicTime> panics;
    for (const auto& [node, all] : times)
      for (const Nanos time : all) panics.push_back({time, node});
    if (times.empty())
      for (const auto& [node, line] : lines_) panics.push_back({Nanos{1}, node});
    run.records.set(panics);
    VerdictWithFindings found = checked(*oracle_named("server-health"), history_, run);
    found.checker = "server-health";
    return found;
  }

  LogPatterns patterns{};
  std::vector<ExceptionTime> exception_times{};

 private:
  std::vector<Alarm> alarms_;
  std::vector<std::string> declared_{};
  std::vector<std::pair<std::string, std::string>> lines_{};
  History history_{};
};

}  // namespace clew::testing
