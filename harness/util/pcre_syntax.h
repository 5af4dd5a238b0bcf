#pragma once

#include <string>
#include <string_view>

namespace clew {

// Rewrites a pattern of std::regex's ECMAScript grammar so that it means the same to PCRE2. Throws
// std::invalid_argument for what only PCRE2 would accept, such as a misspelt {field}.
std::string to_pcre_syntax(std::string_view pattern);

}  // namespace clew
