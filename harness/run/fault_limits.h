#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/cluster.h"
#include "harness/run/spec.h"

namespace clew {

// What keeps a run from playing a fault or a scenario: its machines, its system or its workload.
class FaultLimits {
 public:
  // `cluster` is only asked what it can do. All three must outlive this.
  FaultLimits(const RunOptions& options, const System& system, const Cluster& cluster);

  // Why there are none; empty if there are.
  const std::string& no_lossy_disks() const { return no_lossy_disks_; }
  bool has_large_values() const { return has_large_values_; }
  bool checks_recovery() const;  // See recovery_check().

  // What a run with this --nemesis can play. Generated rounds get the faults that it names. If it
  // names none, they get all that are possible, except those that corrupt data, which would excuse
  // any failure. Throws UsageError if a kind of round that it names is impossible.
  rounds::AvailableFaults available(const std::string& nemesis) const;

  // The obstacle, without `what`.
  std::optional<Untested> why_not(const FaultRecord& step) const;
  std::optional<Untested> why_not(const std::string& scenario) const;
  std::optional<Untested> why_not_steps_of(const std::string& scenario) const;

  std::vector<std::string> playable() const;
  // The other scenarios, grouped by obstacle.
  std::vector<Untested> untested() const;

 private:
  void add_asked(rounds::AvailableFaults& available, const std::string& nemesis) const;
  void add_drawn(rounds::AvailableFaults& available) const;
  void add_helpers(rounds::AvailableFaults& available) const;

  const RunOptions& options_;
  const System& system_;
  const Cluster& cluster_;
  const std::string no_lossy_disks_;
  bool clients_hold_leases_ = false, has_large_values_ = false, has_registers_ = false;
};

}  // namespace clew
