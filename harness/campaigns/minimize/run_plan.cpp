#include "harness/campaigns/minimize/run_plan.h"

#include <algorithm>
#include <cmath>
#include <set>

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

std::vector<std::string> plan_words(const TestArguments& test, const RunPlan& plan,
                                    const std::filesystem::path& schedule) {
  static const std::set<std::string> left_out{"nemesis",   "schedule", "rounds", "vary-triggers",
                                              "fail-fast", "gate",     "capture"};
  std::map<std::string, std::string> added = plan.options;
  added.insert(
      {{"time-limit", milliseconds_text(plan.time_limit)}, {"seed", std::to_string(plan.seed)}});
  if (plan.schedule.empty()) {
    added["nemesis"] = "none";
    added.erase("rounds");
    added.erase("vary-triggers");
  } else {
    added["schedule"] = schedule.string();
  }
  std::vector<std::string> words{test.asked_system()};
  for (const std::string& word : test.given)
    if (const std::string name = word.substr(2, word.find('=') - 2);
        !added.contains(name) && !left_out.contains(name))
      words.push_back(word);
  for (const auto& [option, value] : added) words.push_back("--" + option + "=" + value);
  if (plan.fails_fast && test.expect != "promised") words.emplace_back("--fail-fast");
  return words;
}

std::vector<std::string> plan_command(const std::string& program, const TestArguments& test,
                                      const RunPlan& plan, const std::filesystem::path& schedule) {
  std::vector<std::string> all = plan_words(test, plan, schedule);
  all.insert(all.begin(), {program, "test"});
  return OptionMasker(shell_command(all)).words(all, test);
}

std::string milliseconds_text(Nanos time) {
  return std::to_string(std::chrono::ceil<std::chrono::milliseconds>(time).count()) + "ms";
}

}  // namespace clew
