#include "harness/systems/attached_system.h"

#include <algorithm>

#include "harness/error.h"
#include "harness/systems/existing_cluster.h"
#include "harness/systems/readiness.h"

namespace clew {
namespace {

class AttachedSystem final : public System {
 public:
  AttachedSystem(std::string name, std::unique_ptr<System> system)
      : name_(std::move(name)), system_(std::move(system)) {}

  void prepare(const std::filesystem::path& /*cache*/) override {}
  std::string version() const override { return {}; }
  std::vector<std::string> speaks() const override { return system_->speaks(); }
  Promise promise(bool power_fails) const override { return system_->promise(power_fails); }
  std::vector<Service> services(Cluster& /*cluster*/, const Node& /*node*/) override { return {}; }

  void await_ready(Cluster& cluster, Deadline deadline) override {
    // Nothing starts up: a wrong address need not cost a minute.
    if (!attached_) deadline = std::min(deadline, Clock::now() + 2 * patience);
    await_readiness(cluster, name_, deadline, [&] { return find_obstacle(cluster); });
  }

  std::unique_ptr<Client> connect(Cluster& cluster, const Node& node) override {
    return dynamic_cast<const ExistingCluster&>(cluster).with_fresh_keys(
        system_->connect(cluster, node));
  }

 private:
  static constexpr std::chrono::seconds patience{5};

  // Empty when all is well: each node serves a read.
  std::string find_obstacle(Cluster& cluster) {
    const std::vector<std::string> verbs = speaks();
    const bool reads = std::find(verbs.begin(), verbs.end(), "read") != verbs.end();
    for (const Node& node : cluster.nodes()) {
      const Deadline soon = Clock::now() + patience;
      std::string why =
          attached_ ? "" : dynamic_cast<Attachable&>(*system_).attach(cluster, node, soon);
      if (why.empty() && reads)
        why = connect(cluster, node)->invoke({.f = "read", .key = "ready"}, soon).error;
      if (!why.empty()) return node.name + " serves no client: " + why;
    }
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
  return std::make_unique<AttachedSystem>(name, std::move(system));
}

}  // namespace clew
