#include "harness/systems/setup_command.h"

#include <string_view>

#include "harness/node/container/in_root.h"
#include "harness/node/process.h"

namespace clew {

// A fault may strike in a set-up, or soon after. The server must not be blamed for what is left.
constexpr std::string_view before_setup =
    R"sh([ ! -e "$1.unfinished" ] || find "$1/" -mindepth 1 -delete
if [ -z "$(ls -A "$1")" ]; then : >"$1.unfinished";)sh";
// Volumes are folders in there, so it is never empty, and they must stay.
constexpr std::string_view before_setup_in_image =
    R"sh([ ! -e "$1.unfinished" ] || find "$1/" ! -type d -exec rm -f {} +
if [ ! -e "$1/.$2" ]; then : >"$1.unfinished";)sh";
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

std::vector<std::string> after_setup_in_image(const std::vector<std::string>& setup,
                                              const std::vector<std::string>& server,
                                              const std::string& data, const std::string& service) {
  std::string script(before_setup_in_image);
  for (std::size_t i = 0; i < setup.size(); ++i) script += " \"${" + std::to_string(i + 3) + "}\"";
  script += R"sh(; : >"$1/.$2")sh" + std::string(end_of_setup) + "shift " +
            std::to_string(setup.size() + 2) + "; exec \"$@\"";
  std::vector<std::string> words{"/bin/sh",      "-ec", script,
                                 server.front(), data,  "set-up-" + service};
  for (const auto* part : {&setup, &server}) words.insert(words.end(), part->begin(), part->end());
  return words;
}

std::string server_program(const Command& command) {
  const std::vector<std::string>& words = command.argv;
  if (const auto& image = command.container) {
    const std::string file = find_program_in_root(
        image->files, words.front(), value_of_variable(image->env, "PATH"), image->working_folder);
    return path_in_root(image->files,
                        file.starts_with('/') ? file : image->working_folder + "/" + file);
  }
  if (words.size() > 1 && words.front().ends_with("/env")) return words[1];
  return words.size() > 3 && words[2].starts_with(before_setup) ? words[3] : words.front();
}

}  // namespace clew
