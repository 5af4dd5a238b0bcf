#pragma once

#include <optional>

#include "harness/checks/probe.h"
#include "harness/fault_state/calibration_round.h"
#include "harness/run/live_service.h"
#include "harness/run/load_controller.h"
#include "harness/run/runner.h"
#include "harness/run/spec.h"
#include "nemesis/executor/events.h"
#include "nemesis/schedule/situations.h"

namespace clew {

// What the events so far say of the cluster. The load, the faults and their planner adapt to it.
class Feedback final : public Subscriber {
 public:
  Feedback(const LiveRun& run, const RunSpec& spec);
  // Before the first event.
  void connect(Runner& clients, Events& triggers, const Baseline& baseline, const Groups* groups);

  void on(const OperationEvent& event) override;
  void on(const FaultEvent& event) override;
  void on(const LeaderEvent& event) override;
  void on(const LogEvent& event) override;

  LoadController load;
  LiveService service;
  Situations situations;

 private:
  void burst();

  const LiveRun& run_;
  Runner* clients_ = nullptr;
  Events* triggers_ = nullptr;
  const Groups* groups_ = nullptr;
};

}  // namespace clew
