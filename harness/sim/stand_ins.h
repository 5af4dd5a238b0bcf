#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "harness/util/fd.h"

// Files that differ between machines with the same programs. Guests get others in their place.
namespace clew::sim {

void write_stand_ins(int nodes);                         // Throws filesystem_error.
void write_sys_files(const std::filesystem::path& sys);  // All that guests have of /sys.

// What a guest gets for `path`; for a file that is hidden, one that does not exist.
std::optional<std::string> stand_in_for(const std::string& path);

// The /etc/passwd and /etc/group of a server that has a user.
class UserFiles {
 public:
  UserFiles(const std::string& user, const std::string& home);

  std::optional<std::string> stand_in_for(const std::string& path) const;

 private:
  Fd passwd_, group_;
};

Fd file_with_text(const std::string& text);  // It has no name. Throws EnvironmentError.

// The source of Python's cached bytecode, which Python then does not open; otherwise `path`.
std::string source_of_bytecode(const std::string& path);

}  // namespace clew::sim
