#pragma once

#include <vector>

#include "harness/fault_record.h"

// Rounds that can be played at any time, as with --rounds.
namespace clew {

// By round_of(), in the order of their first steps. The faults that stand alone form one round.
std::vector<std::vector<FaultRecord>> named_rounds(const std::vector<FaultRecord>& schedule);
// The schedule.toml of a steered run, as the rounds that it had.
std::vector<std::vector<FaultRecord>> split_into_rounds(const std::vector<FaultRecord>& schedule);

Nanos start_of_round(const std::vector<FaultRecord>& round);    // Of its first step on the clock.
Nanos length_as_played(const std::vector<FaultRecord>& round);  // Until its last heal.
void move_round(std::vector<FaultRecord>& round, Nanos by);

}  // namespace clew
