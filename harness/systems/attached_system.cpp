#include "harness/systems/attached_system.h"

#include <algorithm>

#include "harness/error.h"
#include "harness/systems/access.h"
#include "harness/systems/client_connection.h"
#include "harness/systems/described/has_description.h"
#include "harness/systems/described/redacting_client.h"
#include "harness/systems/leftovers.h"
#include "harness/systems/readiness.h"

namespace clew {
namespace {

class AttachedSystem final : public System, public RemovesLeftovers {
 public:
  AttachedSystem(std::string name, std::unique_ptr<System> system)
      : name_(std::move(name)), system_(std::move(system)) {}

  void prepare(const std::filesystem::path& /*cache*/) override {}
  std::string version() const override { return {}; }
  std::vector<std::string> speaks() const override { return system_->speaks(); }
  Promise promise(bool power_fails) const override { return system_->promise(power_fails); }
  std::vector<Untested> untested() const override { return system_->untested(); }
  std::vector<Service> services(Cluster& /*cluster*/, const Node& /*node*/) override { return {}; }

  void await_ready(Cluster& cluster, Deadline deadline) override {
    // Nothing starts up: a wrong address need not cost a minute.
    if (!attached_) deadline = std::min(deadline, Clock::now() + 2 * patience);
    await_readiness(cluster, name_, deadline, [&] { return redacted(find_obstacle(cluster)); });
  }

  std::unique_ptr<Client> connect(Cluster& cluster, const Node& node) override {
    return dynamic_cast<const ExistingCluster&>(cluster).with_fresh_keys(
        std::make_unique<RedactingClient>(system_->connect(cluster, node)));
  }

  std::string remove_leftovers(Cluster& cluster, const Node& via, Leftovers& leftovers) override {
    if (auto* removing = dynamic_cast<RemovesLeftovers*>(system_.get()))
      return removing->remove_leftovers(cluster, via, leftovers);
    return leftovers.delete_keys(*connect(cluster, via), speaks());
  }

 private:
  static constexpr std::chrono::seconds patience{5};

  // A handshake and a login may take longer than the read timeout.
  std::string probe(Cluster& cluster, const Node& node, const Op& op, Deadline deadline) {
    const std::unique_ptr<Client> client = connect(cluster, node);
    client->lift_read_timeout();
    return client->invoke(op, deadline).error;
  }

  // Credentials may allow only reads. Deleting a key that does not exist changes nothing.
  void need_write_access(Cluster& cluster, const Node& node, Deadline deadline) {
    const NodeAccess* access = access_to(cluster, node);
    const std::vector<std::string> verbs = speaks();
    if (access != nullptr && (access->tls || access->credentials.any()) &&
        dynamic_cast<const HasDescription*>(system_.get()) == nullptr &&
        std::find(verbs.begin(), verbs.end(), "write") != verbs.end())
      throw_if_access_denied(cluster, node,
                             probe(cluster, node, {.f = "write", .key = "ready"}, deadline));
  }

  // Empty when all is well: each node serves a read.
  std::string find_obstacle(Cluster& cluster) {
    const std::vector<std::string> verbs = speaks();
    const bool reads = std::find(verbs.begin(), verbs.end(), "read") != verbs.end();
    for (const Node& node : cluster.nodes()) {
      const Deadline soon = Clock::now() + patience;
      std::string why =
          attached_ ? "" : dynamic_cast<Attachable&>(*system_).attach(cluster, node, soon);
      if (why.empty() && reads) why = probe(cluster, node, {.f = "read", .key = "ready"}, soon);
      if (!attached_) throw_if_access_denied(cluster, node, why);
      if (!attached_ && why.empty()) need_write_access(cluster, node, soon);
      if (!why.empty()) return node.name + " serves no client: " + why;
    }
    if (auto* adapting = dynamic_cast<AdaptsToExisting*>(system_.get());
        adapting != nullptr && !attached_)
      adapting->learn_release(cluster, Clock::now() + patience);
    attached_ = true;
    return {};
  }

  const std::string name_;
  const std::unique_ptr<System> system_;
  bool attached_ = false;
};

}  // namespace

std::unique_ptr<System> attached(const std::string& name, std::unique_ptr<System> system) {
  if (dynamic_cast<Attachable*>(system.get()) == nullptr)
    throw UsageError(
        "--existing: clients of " + name +
        " need a cluster that clew has set up; leave it out, or describe yours: clew new my");
  if (auto* tunes = dynamic_cast<TunesOwnCluster*>(system.get())) tunes->keep_cluster_settings();
  if (auto* adapting = dynamic_cast<AdaptsToExisting*>(system.get())) adapting->expect_existing();
  return std::make_unique<AttachedSystem>(name, std::move(system));
}

}  // namespace clew
