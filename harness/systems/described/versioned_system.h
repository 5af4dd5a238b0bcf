#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/systems/described/described_version.h"
#include "harness/systems/described/plain_system.h"
#include "harness/systems/servers.h"

namespace clew {

// A described system whose servers are to be had in several versions. `Base`: what else it can do.
template <class Base>
class VersionedSystem : public Base, public HasVersions {
 public:
  VersionedSystem(const Description& what, const Options& given)  // `what` outlives it.
      : Base(what, given),
        sources_(sources_in(what.versions)),
        servers_({.system = what.name,
                  .sources = sources_,
                  .usual = what.versions.back().name,
                  .described = true},
                 "") {
    if (!what.version_command.empty())
      servers_.ask_versions_by(
          [this](const std::filesystem::path& program) { return this->told_version(program); });
  }

  void prepare(const std::filesystem::path& cache) override {
    servers_.prepare(cache);
    Base::prepare(cache);
  }
  std::string version() const override { return servers_.text(); }

  Servers& servers() override { return servers_; }
  // Its owner knows which steps there are.
  std::string why_no_step(const std::string& /*from*/, const std::string& /*to*/) const override {
    return {};
  }
  // What it was started from: a node takes a step only while its servers are down.
  std::optional<std::string> running_version(Cluster& cluster, const Node& node,
                                             Deadline deadline) override {
    if (cluster.status(node).life != Life::running) return std::nullopt;
    std::string why;
    const std::uint16_t port = this->what().port;
    if (port != 0 && !cluster.dial(node, port, deadline, why)) return std::nullopt;
    return servers_.version(node);
  }

 protected:
  Variables release(const Node& node) const override {
    return {{"program", servers_.program(node).string()}, {"version", servers_.version(node)}};
  }
  std::vector<std::filesystem::path> all_programs() const override { return servers_.programs(); }

 private:
  const std::vector<ServerSource> sources_;
  Servers servers_;
};

}  // namespace clew
