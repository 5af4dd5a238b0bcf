#pragma once

#include <memory>
#include <string>

#include "checkers/checker.h"

namespace clew {

// What makes a lock that expires safe: a resource that remembers the highest token can refuse a
// holder that was overtaken. Each ok `verb` answers with a token; of one key
//   no two are the same                                     else "token-twice"
//   each is above all that were told before it was invoked   else "token-not-higher"
// Two holders at once are allowed. O(n log n).
std::unique_ptr<Checker> fencing(std::string verb);

}  // namespace clew
