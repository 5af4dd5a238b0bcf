#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "checkers/oracles/scanning_oracle.h"

namespace clew {

class LiveRun;
class Probe;

// Gives `clew test` the option --NAME auto|on|off. With auto, the probe takes part in steered runs
// of a system that promises durability. Such a check needs a cluster on this machine.
struct CheckOption {
  const char* help;
  const char* subject;           // What is not tested without it: "crash states".
  bool needs_lab_disks = false;  // Otherwise the simulator can run it too.
};

// Of an Oracle that has a probe. Its Register<Oracle, X> is the one registration of the check.
class Check {
 public:
  virtual ~Check() = default;
  virtual std::unique_ptr<Probe> probe(LiveRun& run) const = 0;  // Null: not in this run.
  virtual std::optional<CheckOption> option() const { return std::nullopt; }
};

// Calls visit(name, check) for each, by rank.
template <class Visit>
void each_check(const Visit& visit) {
  for (const std::string_view name : OracleRegistry::instance().ranked())
    if (const auto oracle = oracle_named(name);
        const auto* check = dynamic_cast<const Check*>(oracle.get()))
      visit(std::string(name), *check);
}

inline std::map<std::string, CheckOption> check_options() {
  std::map<std::string, CheckOption> all;
  each_check([&](const std::string& name, const Check& check) {
    if (const auto option = check.option()) all.emplace(name, *option);
  });
  return all;
}

}  // namespace clew
