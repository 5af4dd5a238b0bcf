#pragma once

#include <memory>

#include "harness/ssh/ssh_channel.h"
#include "harness/ssh/ssh_proxy.h"

struct ssh_session_struct;

namespace clew {

struct EndSshSession {
  void operator()(ssh_session_struct* session) const;
};

struct SshSession {
  std::unique_ptr<SshProxy> proxy{};  // Null for a direct connection. It outlives the session.
  std::unique_ptr<ssh_session_struct, EndSshSession> session{};
};

// Connects, checks the host key, and logs in. Warnings go to stderr. Throws EnvironmentError: what
// was refused, by whom, and what to do.
SshSession log_in(const SshNode& node, const SshAccess& access, Deadline deadline);

}  // namespace clew
