#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>

#include "harness/cli/options/ssh_options.h"
#include "harness/cluster.h"
#include "harness/registry.h"

namespace clew {

// A way to reach nodes on other machines, named by --cluster. It is a plug-in, so that a program
// can be built without it.
class RemoteAccess {
 public:
  struct Login {
    std::filesystem::path folder{};  // For the nodes' files.
    std::uint64_t seed = 0;
    bool lossy_disks = false;  // Mounted where the machines allow it.
    std::function<void(const std::string&)> note{};
  };

  virtual ~RemoteAccess() = default;
  virtual std::unique_ptr<Cluster> log_in(const SshOptions& options, const Login& login) const = 0;
  // Why no machine that is reached this way can meet the need; empty if one may.
  virtual std::string why_never(Need need) const = 0;
};

// Throws UsageError if this program lacks it.
inline std::unique_ptr<RemoteAccess> remote_access(const SshOptions& options) {
  return Registry<RemoteAccess>::instance().find("cluster", options.cluster).make({});
}

}  // namespace clew
