#pragma once

#include <string>

#include "harness/fault_record.h"

namespace clew {

// The place of a fault in a round. All parts are empty for one that stands alone.
struct RoundStep {
  std::string scenario{};  // "lone-leader"
  std::string round{};     // "lone-leader#2"
  std::string step{};      // "cut"
};

// Schedules and journals store it in the id: "lone-leader#2/cut". Nothing else takes an id apart.
inline RoundStep step_of(const FaultRecord& fault) {
  const std::size_t slash = fault.id.find('/');
  if (slash == std::string::npos) return {};
  const std::string round = fault.id.substr(0, slash);
  return {round.substr(0, round.find('#')), round, fault.id.substr(slash + 1)};
}

inline std::string round_of(const FaultRecord& fault) { return step_of(fault).round; }

inline bool is_in_first_start(const FaultRecord& fault) {
  return step_of(fault).scenario == first_start_round;
}

}  // namespace clew
