#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/clock.h"

namespace clew {

// A line of exits.jsonl: a server ended, and not by SIGKILL.
struct ServerExit {
  Nanos time{};  // When it was noticed.
  std::string node{}, service{};
  std::string ending{};  // As in ProcessStatus.
};

// Such as by SIGSEGV or SIGABRT. A plain exit may be how a correct server asks for a restart.
bool is_crash(const ServerExit& exit);

// False if it could not be written.
bool append_server_exit(const std::filesystem::path& run_folder, const ServerExit& exit);

// Throws UsageError if the file is damaged.
std::vector<ServerExit> read_server_exits(const std::filesystem::path& run_folder);

}  // namespace clew
