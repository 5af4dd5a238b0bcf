#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "harness/ssh/known_hosts.h"
#include "harness/ssh/ssh_config.h"

namespace clew {

// Decides whether a host's key is accepted, as OpenSSH does when it cannot prompt.
class HostKeyCheck {
 public:
  // `typed` is --strict-host-key-checking; if it is empty the config decides, and then accept-new.
  // Throws EnvironmentError.
  HostKeyCheck(const SshConfig& config, const std::string& typed, Deadline deadline);

  // The host key algorithms to offer, those of the keys on record first.
  std::string algorithms() const;

  const std::vector<std::string>& unreadable_files() const { return unreadable_files_; }

  struct Accepted {
    bool trusted = true;  // False: a changed or revoked key; no password may be sent.
    std::string warning{};
  };
  // Records a new key. Throws EnvironmentError if the key is refused.
  Accepted check(const SshPublicKey& key, Deadline deadline) const;

 private:
  enum class Policy : std::uint8_t { unset, yes, ask, accept_new, no };

  Accepted check_new(const SshPublicKey& key) const;
  Accepted distrust(const std::string& why) const;

  const SshConfig& config_;
  Policy policy_ = Policy::unset;
  std::string name_;  // In known_hosts: "host", "[host]:2222" or the HostKeyAlias.
  std::vector<std::filesystem::path> user_files_;
  std::vector<std::string> unreadable_files_;
  std::vector<KnownHost> entries_;
  std::vector<KnownHost> entries_without_port_;  // They vouch for a key that is otherwise new.
};

}  // namespace clew
