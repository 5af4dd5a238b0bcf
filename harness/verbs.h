#pragma once

#include <string>
#include <vector>

#include "harness/verb.h"

namespace clew {

// What a run's own verbs say of the operation `f`. One that nobody declared proves nothing: it
// neither shows nor changes anything.
bool shows(const std::vector<Verb>& verbs, const std::string& f);
bool changes(const std::vector<Verb>& verbs, const std::string& f);
// Whether a workload has registers, by which replicas can be compared with the history.
bool has_registers(const std::vector<Verb>& verbs);

}  // namespace clew
