#include "harness/cli/remote_access.h"
#include "harness/ssh/ssh_cluster.h"
#include "harness/ssh/ssh_machine.h"

namespace clew {
namespace {

class AccessBySsh final : public RemoteAccess {
 public:
  static constexpr std::string_view name = "ssh";
  static constexpr std::string_view summary = "machines reached by SSH";

  std::unique_ptr<Cluster> log_in(const SshOptions& options, const Login& login) const override {
    auto cluster = std::make_unique<SshCluster>(options.nodes, options.access, login.folder,
                                                login_timeout, login.seed);
    for (const Node& node : cluster->nodes()) {
      const AgentLink::ClockGap gap = cluster->at(node).agent().clock_gap();
      if (gap.within < notable_gap && std::chrono::abs(gap.ahead) > notable_gap)
        login.note("the clock of " + node.name + " is " +
                   format_duration(std::chrono::abs(gap.ahead)) +
                   (gap.ahead < Nanos{0} ? " behind" : " ahead") + "; it orders no operation");
    }
    if (login.lossy_disks && cluster->why_not(Need::lossy_disks).empty()) cluster->mount_disks();
    return cluster;
  }

  std::string why_never(Need need) const override {
    return need == Need::pipe_logs || need == Need::reset_connections ||
                   need == Need::unused_addresses
               ? why_not(need, AgentInfo{})
               : "";
  }

 private:
  static constexpr auto login_timeout = std::chrono::seconds(60);  // For each node.
  static constexpr Nanos notable_gap = std::chrono::milliseconds(100);
};

const Register<RemoteAccess, AccessBySsh> ssh_registered;

}  // namespace
}  // namespace clew
