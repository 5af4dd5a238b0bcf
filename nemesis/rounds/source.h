#pragma once

#include <functional>
#include <string>
#include <vector>

#include "nemesis/rounds/chooser.h"
#include "nemesis/rounds/draft.h"

namespace clew::rounds {

// A kind of round.
struct Source {
  std::string name{}, summary{};
  // What it needs and these faults lack; empty if it can be drawn.
  std::function<std::string(const AvailableFaults&)> lacks{};
  // Adds the steps of one round, and returns about how long it takes.
  std::function<Nanos(Draft&)> draw{};
};

// Each is in a file of its own.
Source administration_source();
Source catch_up_source();
Source chain_source();  // It goes on from the steps that the draft has.
Source crashes_source();
Source handovers_source();
Source member_walk_source();
Source succession_source();

const std::vector<Source>& generated_rounds();
const Source* generated_round(const std::string& name);  // Null if there is none of that name.

// Any scenario that is available. `turns` must outlive it, and gives each one its turn before any
// comes again.
Source scenario_source(Chooser& turns);

}  // namespace clew::rounds
