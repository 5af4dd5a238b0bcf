#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace clew {

enum class LastLink : bool { keep, follow };

// The absolute path, without links and dots, that `path` means to a process whose root is the
// folder `root`. It never leads out of it, and need not exist. Once it reaches `stop_at`, the rest
// is appended as it is. Nothing for a loop of links.
std::optional<std::string> resolve_in_root(const std::string& root, std::string_view path,
                                           LastLink last, std::string_view stop_at = {});

// The same with `root` in front. Throws EnvironmentError for a loop.
std::string path_in_root(const std::string& root, std::string_view path,
                         LastLink last = LastLink::follow);

// As execvp() finds it there, without `root` in front; empty if it does not.
std::string find_program_in_root(const std::string& root, const std::string& name,
                                 const std::string& search_path, const std::string& folder);

}  // namespace clew
