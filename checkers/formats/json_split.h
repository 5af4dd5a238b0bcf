#pragma once

#include <cstddef>
#include <string_view>

namespace clew {

// The length of the JSON object that `text` begins with, by its brackets and strings alone; 0 if it
// is never closed. A parser has to say whether it is valid.
std::size_t json_object_length(std::string_view text);

}  // namespace clew
