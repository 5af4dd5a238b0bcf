#pragma once

#include <cstdint>
#include <map>
#include <optional>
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

// What became of one of nemesis/experiments.
struct ExperimentResult {
  enum class Status : std::uint8_t {
    open,     // The run sets out to play it, and has not yet observed what makes it count.
    met,      // In each of its cases.
    left_out  // By the options, the machine or the system's file.
  };
  std::string name{};
  std::vector<std::string> claims{};  // That it could refute.
  Status status = Status::open;
  // It has a case for each minority, group or the like.
  std::uint64_t cases = 1, met_cases = 0;
  std::string why{}, enable{};  // Unless it is met; as in Untested.
};

// The claims of a run and their experiments, which are fixed before it starts.
struct Exam {
  // Without those that make no sense for the system, such as one for the leader if it has none.
  std::vector<ExperimentResult> experiments{};
  // The claims that the system does not make, each with the reason.
  std::map<std::string, std::string> unclaimed{};
};

struct Coverage {
  std::vector<Reached> situations{};
  std::vector<Untested> untested{};
  std::optional<Exam> exam{};  // None in a history, and in the runs of releases before 0.8.0.
};

}  // namespace clew
