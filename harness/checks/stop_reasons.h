#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace clew {

// The reasons for a stop that a server names, as the rules of tolerance.cpp that need them.
// `own_words` are those of the stop itself. A failed call is often logged apart from them, so
// `nearby` lines count for that.
std::vector<std::string> reasons_named(std::string_view own_words, std::string_view nearby);

}  // namespace clew
