#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/ssh/ssh_config.h"

struct ssh_session_struct;

namespace clew {

struct KeyLogin {
  int result = 0;                       // SSH_AUTH_SUCCESS, SSH_AUTH_PARTIAL and so on.
  std::vector<std::string> unusable{};  // Why keys or certificates were skipped.
  std::string warning{};
};

// Offers keys in this order: `private_key`, each IdentityFile or else the default files of ~/.ssh,
// the agent's. libssh starts with the agent, whose keys may use up the server's MaxAuthTries.
KeyLogin log_in_with_keys(ssh_session_struct* session, const SshConfig& config,
                          const std::filesystem::path& private_key, Deadline deadline);

}  // namespace clew
