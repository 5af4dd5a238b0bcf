#pragma once

#include <functional>
#include <string>
#include <vector>

#include "nemesis/rounds/draft.h"

namespace clew::rounds {

// A kind of generated round.
struct RoundKind {
  std::string name{}, summary{};
  // What it needs and these faults lack; empty if it can be drawn.
  std::function<std::string(const AvailableFaults&)> lacks{};
  // Adds the steps of one round, and returns about how long it takes.
  std::function<Nanos(Draft&)> draw{};
};

// Each is in a file of its own.
RoundKind administration_kind();
RoundKind catch_up_kind();
RoundKind chain_kind();
RoundKind crashes_kind();
RoundKind handovers_kind();
RoundKind member_walk_kind();
RoundKind succession_kind();

const std::vector<RoundKind>& generated_rounds();
const RoundKind* generated_round(const std::string& name);  // Null if there is none of that name.

}  // namespace clew::rounds
