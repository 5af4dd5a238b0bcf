#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "harness/clock.h"

namespace clew {

// A public key or a certificate, as it is written in files.
struct SshPublicKey {
  std::string type{};  // "ssh-ed25519"
  std::string base64{};

  // Whether this is `key`, or a certificate of it.
  bool stands_for(const SshPublicKey& key) const;
  std::string fingerprint() const;  // "SHA256:...", as ssh-keygen -l prints it.
};

// A line of a known_hosts file; see sshd(8). ssh-keygen finds them for us, because libssh skips
// those with a marker, and so would accept a revoked key.
struct KnownHost {
  enum class Marker : std::uint8_t { none, revoked, cert_authority };
  Marker marker = Marker::none;
  SshPublicKey key{};
  std::filesystem::path file{};
  int line = 0;

  std::string where() const { return file.string() + ":" + std::to_string(line); }
};

// The lines that apply to `name`, which is "host" or "[host]:2222", by pattern or by hash. As in
// ssh, a file that exists but cannot be opened has none; its error is added to `unreadable`.
std::vector<KnownHost> find_known_hosts(const std::vector<std::filesystem::path>& files,
                                        const std::string& name,
                                        std::vector<std::string>& unreadable, Deadline deadline);

// Appends a line. Throws EnvironmentError.
void add_known_host(const std::filesystem::path& file, const std::string& name,
                    const SshPublicKey& key, bool hashed);

}  // namespace clew
