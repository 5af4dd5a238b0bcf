#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/cli/options/run_command.h"
#include "harness/fault_record.h"
#include "nemesis/parameters.h"

namespace clew {

// One run of a search or a minimization: what it adds to the options that the user gave.
struct RunPlan {
  std::uint64_t seed = 0;
  std::map<std::string, std::string> options{};  // By name, without the dashes.
  std::vector<FaultRecord> schedule{};
  Nanos time_limit{};
  Nanos margin = std::chrono::seconds(2);  // Load before and after faults that go by the clock.
  bool fails_fast = true;

  bool is_in_rounds() const { return options.contains("rounds"); }
  int number(const std::string& option) const;  // 0 if the plan does not set it.
};

// A plan that has failed, and what became of its faults.
struct FailedPlan {
  RunPlan plan{};
  std::vector<FaultRecord> played{};
  Nanos symptom = never;
  std::vector<std::vector<std::string>> suspects{};  // Sets of ids that its report points to.
  std::vector<LeaderSpan> leaders{};

  const FaultRecord* applied(const std::string& id) const;  // Null if that fault was not.
};

// `schedule`: the file that has the plan's, if it has one.
RunCommand command_for(const TestArguments& test, const RunPlan& plan,
                       const std::filesystem::path& schedule);
// The whole command as it may be shown and stored, without credentials.
std::vector<std::string> plan_command(const std::string& program, const TestArguments& test,
                                      const RunPlan& plan, const std::filesystem::path& schedule);

}  // namespace clew
