#pragma once

#include <thread>

#include "harness/capabilities/child_crashes.h"
#include "harness/checks/probe.h"

namespace clew {

Incident incident_of(const SeesChildCrashes::Crash& crash, Nanos time);

// Records as an incident each crash that the cluster sees among the children of its servers.
class ChildCrashWatch final : public Probe {
 public:
  ChildCrashWatch(LiveRun& run, SeesChildCrashes& cluster) : Probe(run), cluster_(cluster) {}

  void start() override;
  void finish(const std::stop_token& hurry) override;

 private:
  void report();

  SeesChildCrashes& cluster_;
  std::jthread polling_{};
};

}  // namespace clew
