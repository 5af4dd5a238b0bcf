#include "harness/run/clean_up.h"

#include <utility>

#include "harness/secrets/redact.h"
#include "harness/systems/leftovers.h"

namespace clew {
namespace {

constexpr int clean_up_rounds = 2;  // The first may meet an election.

std::string remove_through(const Node& via, Cluster& cluster, System& system,
                           Leftovers& leftovers) try {
  if (std::string why = leftovers.revoke_leases(*system.connect(cluster, via)); !why.empty())
    return why;
  if (auto* removing = dynamic_cast<RemovesLeftovers*>(&system))
    return removing->remove_leftovers(cluster, via, leftovers);
  return leftovers.delete_keys(*system.connect(cluster, via), system.speaks());
} catch (const std::exception& e) { return e.what(); }

std::string remove_through_any_node(Cluster& cluster, System& system, Leftovers& leftovers) {
  std::string why;
  for (int round = 0; round < clean_up_rounds; ++round)
    for (const Node& node : cluster.nodes()) {
      why = remove_through(node, cluster, system, leftovers);
      if (why.empty()) return leftovers.lacks_items() ? "there was too much to remember" : "";
    }
  return why;
}

}  // namespace

CleanUp::CleanUp(Cluster& cluster, System& system, Nanos time_limit,
                 std::function<void(const std::string&)> tell)
    : cluster_(cluster), system_(system), tell_(std::move(tell)) {
  if (Leftovers* leftovers = leftovers_of(cluster_)) leftovers->expect_run_of(time_limit);
}

CleanUp::~CleanUp() {
  try {
    if (const std::string warning = run(); !warning.empty()) tell_(warning);
  } catch (const std::exception&) {}  // The run is ending with an error of its own.
}

std::string CleanUp::run() {
  Leftovers* leftovers = leftovers_of(cluster_);
  if (leftovers == nullptr || std::exchange(has_run_, true)) return {};
  tell_("cleaning up");
  const std::string why = remove_through_any_node(cluster_, system_, *leftovers);
  if (why.empty()) return {};
  return "some of what this run created, " + leftovers->prefix() +
         "*, may still be there: " + redacted(why);
}

}  // namespace clew
