#pragma once

#include <string>

#include "checkers/values.h"
#include "checkers/verdict.h"
#include "harness/history.h"

namespace clew {

// A sentence for a counterexample that shows a value which the key also has in another type, such
// as "3" and 3: most likely the client's encoding is at fault. Empty if there is no such value.
std::string type_note(const Counterexample& shown, const Values& values);
// The same for a model that does not number its values, as kv.
std::string type_note(const Counterexample& shown, const History& history);

}  // namespace clew
