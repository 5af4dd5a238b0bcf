#pragma once

#include <string>
#include <vector>

#include "harness/cli/options/test_arguments.h"
#include "harness/fault_record.h"
#include "harness/system.h"
#include "nemesis/schedule/schedule.h"

namespace clew::explore {

// What a search can do to one system on one number of nodes.
struct Palette {
  struct Faults {
    std::vector<FaultSpec> specs{};  // Of one fault: its possible kinds, or those that were named.
    int weight = 1;
  };
  struct Scenario {
    std::string name{};
    bool floods = false;
  };

  std::vector<std::string> nodes{};
  std::vector<Faults> faults{};
  std::vector<Scenario> scenarios{};
  std::vector<std::string> omitted_steps{};  // See optional_steps().
  bool has_leader = false, may_pause_clients = false;
  std::vector<std::string> steered_scenarios{};
  std::vector<std::string> situations{};  // That the logs show.
  std::vector<FaultRecord>
      proofs{};  // See tuning::proofs. The first node stands for the one in question.
};

// All that --nemesis names; without it, all that the system and the simulator allow, except faults
// that corrupt data, which would excuse any failure. Throws UsageError if nothing is left.
Palette palette_for(const TestArguments& test, const System& system);

}  // namespace clew::explore
