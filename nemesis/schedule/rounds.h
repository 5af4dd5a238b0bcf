#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "harness/rng.h"
#include "nemesis/schedule/schedule.h"

namespace clew {

// A schedule in rounds, with a quiet moment between them in which the cluster recovers and the load
// sees what is left: each is a scenario, or one to three faults of `others` that overlap. Every
// scenario comes once before any comes twice. Until then one round has no scenario, later one of
// six. `asked`: the parts of --nemesis that name scenarios. All is healed at `end`.
std::vector<FaultRecord> draw_rounds(const std::vector<FaultSpec>& asked,
                                     const std::map<std::string, std::vector<FaultSpec>>& others,
                                     std::uint64_t seed, Nanos start, Nanos end, Nanos interval);

// Such scenarios come first: at the end of a run there would be no time left.
bool may_take_longer(const std::string& kind);

// Puts half of the rounds on slow links, unless they are about late messages already.
void maybe_slow_down(std::vector<FaultRecord>& faults, const std::string& round, Nanos start,
                     Rng& rng);

// Scenarios for disks that lose nothing: where the power was to fail, servers are killed.
void spare_disks(std::vector<FaultRecord>& schedule);

// Scenarios for a run whose values are all small: they do without the step that asks for large
// ones.
void spare_large_values(std::vector<FaultRecord>& schedule);

// The steps that a scenario cannot do without.
std::vector<FaultRecord> simplest_form(const std::string& scenario, bool disks_spared);
bool is_playable(const std::string& scenario, bool disks_spared,
                 const std::function<bool(const FaultRecord&)>& impossible);

// Of the scenarios that were not asked for by name, leaves out those with an entry for which that
// holds. No scenario needs large values. `disks_spared`: as spare_disks() will have them.
void leave_out_scenarios(std::vector<FaultSpec>& specs, bool disks_spared,
                         const std::function<bool(const FaultRecord&)>& impossible);

}  // namespace clew
