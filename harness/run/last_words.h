#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace clew {

// The line that says why a process crashed, such as a failed assertion; empty if none does. `log`
// is the end of what that process wrote.
std::string last_words_in(std::string_view log);

// The same for a process that exited: one of its last lines, if that names an error.
std::string exit_reason_in(std::string_view log);

// The last lines that are not empty, the last one first.
std::vector<std::string> last_lines_of(std::string_view log, std::size_t most);

}  // namespace clew
