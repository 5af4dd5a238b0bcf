#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "harness/fault_record.h"

namespace clew {

// When a majority of the nodes had lost power. Only then may a system that acknowledges before
// fsync lose a write: until then some node of every majority still has it.
struct MajorityPowerLoss {
  Nanos at_once = never;             // They were down together.
  Nanos in_turn = never;             // Each had been down at some time; not after `at_once`.
  std::vector<std::string> nodes{};  // All that ever lost power.
};

MajorityPowerLoss majority_power_loss(const std::vector<FaultRecord>& faults, std::size_t nodes);
// Of any one role, since nothing says which of them keeps the data.
MajorityPowerLoss majority_power_loss_of_a_role(
    const std::vector<FaultRecord>& faults,
    const std::map<std::string, std::vector<std::string>>& roles);

}  // namespace clew
