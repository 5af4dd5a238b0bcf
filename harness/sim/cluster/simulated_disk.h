#pragma once

#include <thread>

#include "harness/disk.h"
#include "harness/sim/cluster/bell.h"

namespace clew::sim {

// The harness's side of a NodeDisk.
class SimulatedDisk final : public Disk, public ReportsFileOperations {
 public:
  explicit SimulatedDisk(int node);

  void set(const DiskRules& rules) override;
  DiskCounts counts() override;
  void flush() override;
  void hold_fsyncs(Nanos at_most) override;
  void watch_fsyncs(OnFsync on_fsync) override;
  void watch_operations(OnOperation on_operation) override;
  DiskCounts lose(double kept, std::uint64_t seed) override;
  void follow(DiskModel model) override;

 private:
  void watch(OnOperation on_operation, bool only_fsyncs);

  const int node_;
  const Bell bell_{};
  std::jthread watch_{};
};

}  // namespace clew::sim
