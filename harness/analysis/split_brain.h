#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "harness/analysis/key_reads.h"
#include "reports/results/finding.h"

namespace clew {

// An acknowledged write that up-to-date nodes miss.
struct Absence {
  Nanos first_miss{};
  bool is_loss = false;  // Otherwise some node keeps it.
};
using Absences = std::map<const KeyWrite*, Absence>;

// Whether the node of `write`, which the nodes `missing` lack, went on acknowledging writes that
// never reached them while they acknowledged their own. Writes on two nodes alone prove nothing: a
// follower may pass them on, and a system may have several leaders.
std::optional<SplitBrain> split_brain_around(const KeyWrite& write,
                                             const std::set<std::string>& missing,
                                             const std::map<std::string_view, KeyReads>& keys,
                                             const Absences& absences);

}  // namespace clew
