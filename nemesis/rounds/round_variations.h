#pragma once

#include <vector>

#include "nemesis/rounds/draft.h"

// Changes that apply to a round of any kind.
namespace clew::rounds {

// Each step that restarts a node or moves the leader first waits until the undisturbed nodes have
// served, unless it aims at a short moment. Otherwise it may cure a stuck node unseen.
void look_before_cures(Draft& draft);

// A minority fails during the round, and stays so until the others have served without it. Not
// beside a membership change, which may need every node.
void add_lasting_fault(Draft& draft, Nanos length);

// Whether steps that were drawn for another run of the system can be played in this one.
bool fits(const std::vector<FaultRecord>& steps, const AvailableFaults& available);

}  // namespace clew::rounds
