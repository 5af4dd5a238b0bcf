#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace clew {

// A situation in which bugs show, and how often a run was in it.
struct Reached {
  std::string name{};  // "snapshot-installed"; never changes.
  std::string what{};  // "a node installs a snapshot"
  std::uint64_t count = 0;
};

// Something of which a verdict says nothing.
struct Untested {
  std::string what{};    // A few words: "range reads".
  std::string why{};     // "the system has no such operation"
  std::string enable{};  // The option or the line of TOML that would test it; may be empty.
  // Of a gap that another run may fill: "TOPIC:NAME", such as "fault:disk:full", or a gap_code.
  std::string code{};

  bool operator==(const Untested&) const = default;
};

namespace gap_code {
inline constexpr const char *situations = "situations", *scenarios = "scenarios",
                            *slow_recovery = "slow-recovery", *operations = "operations";
}  // namespace gap_code

// The gap of one fault, scenario or the like: "the fault clock".
inline Untested named_gap(const std::string& topic, const std::string& name, const std::string& why,
                          const std::string& enable = "") {
  return {"the " + topic + " " + name, why, enable, topic + ":" + name};
}

struct Coverage {
  std::vector<Reached> situations{};
  std::vector<Untested> untested{};
};

}  // namespace clew
