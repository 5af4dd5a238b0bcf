#include "harness/campaigns/minimize/run_plan.h"

#include <algorithm>
#include <cmath>

#include "harness/cli/options/masked_options.h"
#include "harness/cli/options/test_arguments.h"
#include "harness/cli/shell.h"

namespace clew {

int RunPlan::number(const std::string& option) const {
  const auto found = options.find(option);
  return found == options.end() ? 0 : static_cast<int>(std::ceil(std::stod(found->second)));
}

const FaultRecord* FailedPlan::applied(const std::string& id) const {
  const auto found = std::ranges::find(played, id, &FaultRecord::id);
  return found == played.end() || found->applied == never ? nullptr : &*found;
}

RunCommand command_for(const TestArguments& test, const RunPlan& plan,
                       const std::filesystem::path& schedule) {
  RunCommand command(test);
  command.erase(
      {"nemesis", "rounds", "start-faults", "vary-triggers", "fail-fast", "gate", "capture"});
  std::map<std::string, std::string> added = plan.options;
  added.insert({{"time-limit", milliseconds_text(plan.time_limit)},
                {"seed", std::to_string(plan.seed)},
                {"schedule", schedule}});
  for (const auto& [option, value] : added) command.set(option, value);
  if (plan.schedule.empty())
    command.erase({"schedule", "rounds", "vary-triggers"}).set("nemesis", "none");
  if (plan.fails_fast && test.expect != "promised") command.set("fail-fast");
  return command;
}

std::vector<std::string> plan_command(const std::string& program, const TestArguments& test,
                                      const RunPlan& plan, const std::filesystem::path& schedule) {
  const auto all = command_for(test, plan, schedule).arguments({program, "test"});
  return OptionMasker(shell_command(all)).words(all, test);
}

}  // namespace clew
