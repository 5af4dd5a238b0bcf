#pragma once

#include <filesystem>
#include <span>
#include <string>
#include <vector>

#include "harness/fault_record.h"

namespace clew {

// A schedule as people write it, TOML; docs/reference/schedules.md describes it with examples:
//
//   [[fault]]
//   id = "cut"                       # default: the fault and a number, "partition#1"
//   fault = "partition"
//   target = "leader"                # default "one", or the fault's first target
//   at = "5s"                        # or: on = { ack = "write", count = 100 }
//   lasts = "3s"                     # or: until = { leader = "any" }, or both: what comes first
//   flap = "200ms"                   # a parameter of the fault
//
// Entries in the order of the file. Throws UsageError naming file, line and what is
// wrong, with the nearest name for an unknown key, fault, kind, target or parameter.
std::vector<FaultRecord> read_schedule(const std::filesystem::path& file,
                                       std::span<const std::string> nodes);

// The same from text; `where` stands for the file's name.
std::vector<FaultRecord> parse_schedule(const std::string& text, const std::string& where,
                                        std::span<const std::string> nodes);

// What a scenario says about itself, in keys before its first [[fault]]. They mean nothing where
// the file is the whole schedule of a run.
struct ScenarioTraits {
  bool repeat_first = false;        // It must win a race, so one round of it proves little.
  std::vector<std::string> aims{};  // The situations that it is for.
  bool slow_links = false;  // Half of its rounds have them: a late message is overtaken by more.
  bool needs_snapshot = false;  // Its step "away" lasts until the node that it hit needs one.
  std::string replaces{};  // A simpler scenario, which a run that can play this one leaves out.
  bool tight = false;  // Its times are for elections of 200 ms, and leave no room for slower ones.
  bool needs_two_spare_nodes = false;  // Writes must go on while two nodes are away.
  // The ids of steps that it can do without. Each follows another step, and picks no node for one.
  std::vector<std::string> optional{};
  std::string tests{};  // One of the rules in rounds/tuning.h; or empty.
};
ScenarioTraits parse_traits(const std::string& text, const std::string& where);

// A schedule as text: reading it gives the same schedule.
std::string schedule_to_toml(const std::vector<FaultRecord>& schedule);

}  // namespace clew
