#pragma once

#include <atomic>
#include <filesystem>
#include <functional>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "harness/run/calibrator.h"
#include "harness/run/load_relief.h"
#include "harness/run/node_service.h"
#include "harness/run/spec.h"
#include "nemesis/schedule/conductor.h"
#include "nemesis/schedule/round_planner.h"
#include "nemesis/schedule/situations.h"

namespace clew {

// Whether this is the moment at which the calibration has killed the leader.
bool is_calibration(const FaultRecord& fault);

// The closed loop of a run with scenarios: calibrates, then plays one round after the other, each
// chosen by what is still missing. It keeps schedule.toml equal to what it has played.
class Steering {
 public:
  struct Setting {
    const RunSpec& spec;
    Cluster& cluster;
    System& system;
    Conductor& conductor;
    Situations& situations;
    Calibrator& calibrator;
    LoadRelief& relief;
    const NodeService& service;
    std::function<Nanos()> now{};
    std::filesystem::path folder{};
    bool large_values = false;            // The workload has them.
    std::function<void()> after_round{};  // On its own thread.
  };

  explicit Steering(Setting setting) : setting_(std::move(setting)) {}

  void start();
  // Ends the current round, which heals it. What went wrong, a line each.
  std::vector<std::string> stop();
  // Whether it waits for a node that does not serve.
  bool awaits_node() const { return awaits_node_; }
  // After stop().
  std::vector<Untested> untested() const;

 private:
  void steer(const std::stop_token& stop);
  void restart_late_majority(const Calibration& calibration, const std::stop_token& stop);
  bool checks_after(const std::vector<FaultRecord>& round) const;
  bool pause_after(const std::vector<FaultRecord>& round, const std::stop_token& stop);
  bool follow_one_leader(const std::stop_token& stop);
  bool await_service(Nanos since, const std::stop_token& stop);
  void await_member_lists(const std::vector<FaultRecord>& round, const std::stop_token& stop);
  void check_recovery(const std::vector<FaultRecord>& round, const std::stop_token& stop);
  Calibration measure(const std::stop_token& stop);
  Nanos await_restart(const FaultRecord& kill, const std::stop_token& stop) const;
  std::vector<FaultRecord> play(std::vector<FaultRecord> round, const std::stop_token& stop);

  Setting setting_;
  std::optional<RoundPlanner> planner_{};
  std::string played_{};  // As schedule.toml has it.
  Nanos next_save_{};
  bool checks_recovery_ = false;
  bool has_stalled_ = false;  // One finding is enough: each takes half a minute.
  std::atomic<bool> awaits_node_{false};
  int leader_disputes_ = 0;  // In a row.
  int recovery_checks_ = 0;
  bool restarted_late_majority_ = false;
  std::vector<std::string> problems_{};
  std::set<std::string> omitted_steps_{};
  std::jthread thread_;  // Last: it ends before the rest goes.
};

}  // namespace clew
