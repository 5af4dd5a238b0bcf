#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace clew {

// For children that see other paths and variables than this process does, as in the simulator.
struct SpawnRules {
  // Applied to their arguments, variables, working folders and configuration files.
  std::function<std::string(std::string_view)> translate{};
  std::vector<std::string> inherited{};  // In place of our environment.
  std::vector<std::string> defaults{};   // For each child that has no variable of that name.
};

// Set once, before there are threads.
inline std::optional<SpawnRules> spawn_rules;

}  // namespace clew
