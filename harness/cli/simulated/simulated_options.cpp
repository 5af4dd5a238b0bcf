#include "harness/cli/simulated/simulated_options.h"

#include <algorithm>

#include "harness/checks/check.h"
#include "harness/cli/options/chosen_system.h"
#include "harness/cli/options/tested_options.h"
#include "harness/error.h"

namespace clew {

void need_simulated_options(const TestArguments& test) {
  const auto refuse_if = [](bool is_given, const std::string& option, const char* why) {
    if (is_given)
      throw UsageError(option + " does not go with --cluster sim: " + why + "; leave one out");
  };
  refuse_if(test.attach, "--existing", "the simulator must start the servers");
  refuse_if(test.capture, "--capture", "the simulator has TCP's streams, not its frames");
  refuse_if(test.data == "disk", "--data disk", "simulated disks are in memory");
  for (const auto& [name, choice] : test.checks)
    refuse_if(choice == "on" && check_options().at(name).needs_lab_disks, "--" + name + " on",
              "they need the lab's faulty disks");
}

void use_stock_timers(TestArguments& test) {
  const auto timers = make_system(test)->facts().stock_timers;
  if (timers.empty() || !test.schedule.empty()) return;
  if (std::ranges::any_of(timers, [&](const auto& it) { return test.is_given(it.first); })) return;
  for (const auto& [option, value] : timers) test.system_options.set(option, {value});
  test.rows = with_defaults_of({.defaults = timers}, test.rows);
}

}  // namespace clew
