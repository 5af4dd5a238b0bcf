#include "harness/run/concessions.h"

#include <algorithm>

#include "harness/capabilities/machine_model.h"
#include "harness/disk.h"
#include "harness/fault_effects.h"
#include "harness/fault_uses.h"

namespace clew {

std::vector<Untested> concession_gaps(const RunSpec& spec, const std::vector<FaultRecord>& faults,
                                      bool shortens_keepalives) {
  std::vector<Untested> gaps;
  const auto lost_power = [](const FaultRecord& fault) {
    return fault.applied != never && effects_of(fault).loses_unsynced_writes;
  };
  if (spec.checks_use_lossy_disks || std::ranges::any_of(faults, lost_power)) {
    gaps.push_back({"missing fsyncs at the first start",
                    "the disks were flushed once the cluster was ready", ""});
    const std::string period = format_duration(DiskRules{}.flush_every);
    gaps.push_back({"the loss of data that was written over " + period + " before a power loss",
                    "the disks flush every " + period + "; Linux keeps dirty data for 30 s", ""});
  }
  if (shortens_keepalives)
    gaps.push_back({"outages of up to 30 s on half-open connections",
                    "TCP keepalives are sent early while a node serves nothing",
                    "--nemesis power-loss"});
  return gaps;
}

std::vector<Untested> machine_gaps(Cluster& cluster, const std::vector<FaultRecord>& faults) {
  std::vector<Untested> gaps;
  const auto add_from = [&](auto* part) {
    auto* lister = dynamic_cast<ListsUnmodelled*>(part);
    if (lister == nullptr) return;
    try {
      for (Untested& gap : lister->unmodelled_uses())
        if (std::ranges::find(gaps, gap) == gaps.end()) gaps.push_back(std::move(gap));
    } catch (const EnvironmentError&) { return; }  // The run reports a machine that is gone.
  };
  add_from(&cluster);
  if (cluster.why_not(Need::lossy_disks).empty())
    for (const Node& node : cluster.nodes()) add_from(cluster.disk(node));
  const auto went_dark = [](const FaultRecord& it) {
    return it.verified && uses_of(it).leaves_connections_open;
  };
  if (dynamic_cast<ForgetsConnections*>(&cluster) == nullptr &&
      std::ranges::any_of(faults, went_dark))
    gaps.push_back({"half-open connections after a power loss",
                    "the machine's own kernel closed them", "the lab or --cluster sim"});
  return gaps;
}

}  // namespace clew
