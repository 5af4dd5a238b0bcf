#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <vector>

#include "reports/results/results.h"
#include "reports/results/run_record.h"

// Each run of a campaign, a search or a minimization is a clew of its own, so that its crash or
// hang does not end the others.
namespace clew {

struct ChildCommand {
  std::vector<std::string> words{};          // After the program's name.
  std::filesystem::path store{};             // Of its run; empty if it makes none.
  Nanos start_limit = never, limit = never;  // Until its load begins, and from then on.
  Deadline deadline = Deadline::max();       // Of the caller's budget.
  // After SIGINT, to check what it has recorded and remove what it has set up. Then it is killed.
  Nanos time_to_save = std::chrono::seconds(12);
  bool lists_code = false;  // See RunRecord::loaded_code.
};

RunRecord launch_clew(const ChildCommand& command, const std::stop_token& stop);

// A run whose store is in `scratch`, without the second run of a failure. `command` has the words
// after `clew test`, and no store.
RunRecord launch_trial(ChildCommand command, const std::filesystem::path& scratch,
                       const std::stop_token& stop);
// In real time. Most simulated runs take seconds.
inline constexpr Nanos longest_simulation = std::chrono::minutes(5);
ChildCommand simulation_limits(Deadline deadline);

std::uint64_t derived_seed(std::uint64_t seed, const std::string& name);  // Short enough to type.

// "had not ended after 40 s of real time: it was in the phase ..."
std::string describe_unfinished(const RunRecord& run);

// Of a program's output, masked and without "clew: ".
std::string last_line_of(std::string text);

}  // namespace clew
