#pragma once

#include <string>
#include <vector>

#include "reports/results/results.h"

namespace clew {

// Those of the findings that were between two single nodes, each once.
std::vector<SplitBrain> rival_primaries(const Results& results);

// "two primaries took writes for 10.6 s"
std::string split_brain_words(const SplitBrain& split);
// "n6", "n2 and n3"
std::string side_name(const SplitBrain::Side& side);
// "From 14.100 s to 24.700 s, n6 acknowledged 194 writes and n4 acknowledged 206. At least ..."
std::string split_brain_sentence(const SplitBrain& split);

}  // namespace clew
