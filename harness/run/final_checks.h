#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "harness/calibration.h"
#include "harness/run/replicas.h"
#include "harness/run/run.h"
#include "harness/store/phases.h"
#include "nemesis/schedule/conductor.h"

namespace clew {

// What is asked of a cluster that has recovered, after the final reads: equal member lists, equal
// replicas, and leadership transfers. Each check stores its evidence in `folder`.
struct FinalChecks {
  Cluster& cluster;
  System& system;
  const Conductor& conductor;
  Replicas& replicas;
  Observer& observer;
  PhaseJournal& phases;
  std::filesystem::path folder;
  std::optional<Calibration> calibration;
  std::function<Nanos()> now;
  std::function<bool()> recovers;  // Waits for the cluster, after a check has disturbed it.
  std::stop_token stop;
  std::vector<std::string>& warnings;

  void run() const;

 private:
  void compare_member_lists() const;
  void compare_replicas() const;
  void check_transfers() const;
};

}  // namespace clew
