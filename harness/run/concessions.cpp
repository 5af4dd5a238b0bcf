#include "harness/run/concessions.h"

#include <algorithm>

#include "harness/disk.h"
#include "harness/fault_effects.h"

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
    gaps.push_back({"stalls of up to 30 s on half-open connections",
                    "TCP keepalives are sent early while a node serves nothing",
                    "--nemesis power-loss"});
  return gaps;
}

}  // namespace clew
