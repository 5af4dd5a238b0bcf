#include "harness/systems/setup_command.h"

#include <string_view>

namespace clew {

// A fault may strike in a set-up, or soon after. The server must not be blamed for what is left.
constexpr std::string_view before_setup =
    R"sh([ ! -e "$1.unfinished" ] || find "$1/" -mindepth 1 -delete
if [ -z "$(ls -A "$1")" ]; then : >"$1.unfinished";)sh";
constexpr std::string_view end_of_setup = R"sh(
find "$1/" \( -type f -o -type d \) -exec sync {} + || :; rm "$1.unfinished"; fi
)sh";

std::vector<std::string> after_setup(const std::vector<std::string>& setup,
                                     const std::vector<std::string>& server,
                                     const std::string& data) {
  std::string script(before_setup);
  for (std::size_t i = 0; i < setup.size(); ++i) script += " \"${" + std::to_string(i + 2) + "}\"";
  script +=
      std::string(end_of_setup) + "shift " + std::to_string(setup.size() + 1) + "; exec \"$@\"";
  std::vector<std::string> words{"/bin/sh", "-ec", script, server.front(), data};
  for (const auto* part : {&setup, &server}) words.insert(words.end(), part->begin(), part->end());
  return words;
}

std::string server_program(const Command& command) {
  const std::vector<std::string>& words = command.argv;
  if (words.size() > 1 && words.front().ends_with("/env")) return words[1];
  return words.size() > 3 && words[2].starts_with(before_setup) ? words[3] : words.front();
}

}  // namespace clew
