#include "harness/systems/setup_command.h"

#include <string_view>

namespace clew {

constexpr std::string_view if_data_is_empty = R"sh([ -n "$(ls -A "$1")" ] ||)sh";

std::vector<std::string> after_setup(const std::vector<std::string>& setup,
                                     const std::vector<std::string>& server,
                                     const std::string& data) {
  std::string script(if_data_is_empty);
  for (std::size_t i = 0; i < setup.size(); ++i) script += " \"${" + std::to_string(i + 2) + "}\"";
  script += "; shift " + std::to_string(setup.size() + 1) + "; exec \"$@\"";
  std::vector<std::string> words{"/bin/sh", "-ec", script, server.front(), data};
  for (const auto* part : {&setup, &server}) words.insert(words.end(), part->begin(), part->end());
  return words;
}

std::string server_program(const Command& command) {
  const std::vector<std::string>& words = command.argv;
  if (words.size() > 1 && words.front().ends_with("/env")) return words[1];
  return words.size() > 3 && words[2].starts_with(if_data_is_empty) ? words[3] : words.front();
}

}  // namespace clew
