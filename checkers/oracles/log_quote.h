#pragma once

#include <string>
#include <string_view>

namespace clew {

// `text` with a JSON log line in it replaced by that line's message and error. The line may be cut
// off. Text without such a line comes back as it is.
std::string with_readable_log(std::string_view text);

}  // namespace clew
