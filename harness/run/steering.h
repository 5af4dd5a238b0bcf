#pragma once

#include <algorithm>
#include <atomic>
#include <functional>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "harness/run/crashed_servers.h"
#include "harness/run/feedback.h"
#include "nemesis/executor/calm.h"
#include "nemesis/executor/moment_watch.h"
#include "nemesis/executor/round_player.h"
#include "nemesis/planner/essential_round.h"
#include "nemesis/planner/required_rounds.h"
#include "nemesis/planner/round_planner.h"
#include "nemesis/planner/upgrade_rounds.h"

namespace clew {

// The pacer of a run with scenarios: calibrates, then runs one round after the other, each chosen
// by what is still missing. It keeps schedule.toml equal to those rounds. A replay takes the
// calibration and the rounds from there, and waits between them in the same way. So does a run
// with --rounds, which needs no calibration.
class Steering final : public Pacer {
 public:
  using AfterRound =
      std::function<void(const std::vector<FaultRecord>& round, const std::stop_token& stop)>;

  struct Findings {
    const CrashedServers& crashes;
    std::function<void()> on_stall;  // Before a stuck node is restarted.
  };

  Steering(LiveRun& run, const RunSpec& spec, FaultExecutor& faults, Feedback& feedback,
           AfterRound after_round, Findings findings);

  void start() override;
  void stop() override;
  bool awaits_node() const override { return awaits_node_; }
  bool ends_load() const override { return ends_load_; }
  Nanos extra_time() const override {
    return std::max(extra_time_.load(), load_held_until_.load() - spec_.time_limit);
  }

 private:
  static constexpr Nanos status_interval = std::chrono::milliseconds(10);

  Nanos next_millisecond() const {
    return std::chrono::ceil<std::chrono::milliseconds>(run_.now());
  }
  Nanos time_limit() const { return spec_.time_limit + extra_time(); }
  static void need_all_members(const std::vector<FaultRecord>& round);

  void steer(const std::stop_token& stop);
  std::vector<FaultRecord> draw(rounds::Source& source, Nanos election, Nanos end);
  std::vector<FaultRecord> choose_round();
  bool play_chosen_round(const std::stop_token& stop);
  void replay(const std::stop_token& stop);
  void play_given_rounds(const std::stop_token& stop);
  void observe(const std::vector<FaultRecord>& round);
  void record_moments();
  void see_fsync(const std::string& node, const std::string& path);
  bool is_sampled(const std::vector<FaultRecord>& round) const;
  bool await_next_write(const std::stop_token& stop);
  bool recover_from(const std::vector<FaultRecord>& round, const std::stop_token& stop);
  void record_recovery(const std::vector<FaultRecord>& round, const std::stop_token& stop);
  bool await_first_write(const std::stop_token& stop);
  void adapt_to(const Calibration& calibration, bool may_check_recovery);
  bool settle(const std::vector<FaultRecord>& round, const std::stop_token& stop);
  bool await_calm(Nanos pause, const std::stop_token& stop, Nanos quiet = Calm::usual_quiet);
  void report_gaps() const;
  bool checks_after(const std::vector<FaultRecord>& round) const;
  bool await_groups(const std::stop_token& stop);
  bool follow_one_leader(const std::stop_token& stop);
  bool await_service(Nanos since, const std::stop_token& stop);
  void check_recovery(const std::vector<FaultRecord>& round, const std::stop_token& stop);
  bool is_stuck(const Node& node, Nanos since, const std::stop_token& stop);
  bool goes_on(const std::stop_token& stop);

  void restore_nodes(const std::stop_token& stop);
  bool serves_after(const std::string& fault, const std::string& node, const std::stop_token& stop);
  void make_up_for(Nanos lost);

  RequiredRounds required_rounds() const;
  std::vector<RequiredRounds::Round> unplayed_required_rounds() const;
  bool play_required_rounds(bool may_restart, const std::stop_token& stop);
  void hold_load_for_required_rounds();
  void hold_load_if(bool needs_time);
  void hold_load_until(Nanos time);
  void await_all_nodes(const std::vector<FaultRecord>& round, const std::stop_token& stop);
  // One finding is enough, as each takes a minute, unless it may be waived.
  bool gives_up_required_rounds() const {
    return has_missed_writes_ && !spec_.waivers.may_waive_stall();
  }
  void see_outcome(const std::vector<FaultRecord>& round);

  Calibration measure(const std::stop_token& stop);
  void play_essentials_early(const std::stop_token& stop);
  EssentialRounds essential_rounds() const;
  Nanos await_restart(const FaultRecord& kill, const std::stop_token& stop) const;
  std::vector<FaultRecord> play(std::vector<FaultRecord> round, const std::stop_token& stop);
  std::vector<FaultRecord> play_from(std::size_t first, std::vector<FaultRecord> round, Nanos late,
                                     const std::stop_token& stop);

  LiveRun& run_;
  const RunSpec& spec_;
  FaultExecutor& faults_;
  Feedback& feedback_;
  const AfterRound after_round_;
  const Findings findings_;
  Cluster& cluster_ = run_.setting.cluster;
  System& system_ = run_.setting.system;
  Calm calm_{faults_};
  RoundPlayer player_{faults_};
  std::optional<MomentWatch> moments_{};  // Of the current round.
  // The sources of its rounds. Each learns from all rounds.
  UpgradeRounds upgrades_{spec_.schedule, spec_.time_limit * 4 / 5};
  EssentialRounds essentials_ = essential_rounds();
  std::optional<RoundPlanner> planner_{};  // Once it has calibrated.
  Rng rng_ = Rng::stream(spec_.seed, "round planner");
  bool has_played_essentials_ = false;
  std::string played_{};  // As schedule.toml has it.
  Nanos next_save_{};
  bool checks_recovery_ = false;
  bool is_round_sampled_ = true;  // With --rounds: a recovery check follows the last round.
  bool has_stalled_ = false;      // One finding is enough: each takes half a minute.
  std::atomic<bool> awaits_node_{false}, ends_load_{false};
  int leader_disputes_ = 0;  // In a row.
  int recovery_checks_ = 0, restores_ = 0;
  std::atomic<Nanos> extra_time_{}, load_held_until_{};
  bool has_overrun_ = false;        // The load was held past its time, and does not end by itself.
  bool has_missed_writes_ = false;  // Under a fault that awaited them.
  std::set<std::string> stuck_nodes_{}, abandoned_nodes_{};
  bool has_stopped_ = false;
  std::set<std::string> omitted_steps_{};
  std::jthread thread_;  // Last: it ends before the rest goes.
};

}  // namespace clew
