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
#include "nemesis/exam/exam_rounds.h"
#include "nemesis/executor/calm.h"
#include "nemesis/executor/moment_watch.h"
#include "nemesis/executor/round_player.h"
#include "nemesis/planner/given_rounds.h"
#include "nemesis/planner/ordinary_faults.h"
#include "nemesis/planner/upgrade_rounds.h"
#include "nemesis/rounds/generated_rounds.h"

namespace clew {

// Paces the faults of every run. It takes a round from the first of its sources that has one, has
// it played, and waits for the cluster to recover. The sources are a given schedule, the upgrades,
// the experiments and the scenarios. It keeps schedule.toml equal to the rounds that it has drawn.
class Steering {
 public:
  using AfterRound =
      std::function<void(const std::vector<FaultRecord>& round, const std::stop_token& stop)>;

  struct Findings {
    const CrashedServers& crashes;
    std::function<void()> on_stall;       // Before a stuck node is restarted.
    std::function<bool()> has_violation;  // One that will fail the run.
  };

  // Each round, or each fault on the clock, is postponed by `waits`.
  Steering(LiveRun& run, const RunSpec& spec, FaultExecutor& faults, Feedback& feedback,
           AfterRound after_round, Findings findings, RoundPlayer::Waits waits);
  Steering(const Steering&) = delete;
  Steering& operator=(const Steering&) = delete;
  ~Steering() = default;

  void start();
  // Returns when each fault in force has been healed, or the executor is frozen. Idempotent.
  void stop();
  // Whether the load must go on past its time limit, to show a stall.
  bool awaits_node() const { return awaits_node_; }
  bool ends_load() const { return ends_load_; }  // Before its time limit.
  // What the load gets beyond its time limit: for experiments, and for the time that findings took.
  Nanos extend_load();
  int remaining_experiments() const { return remaining_experiments_; }
  Exam exam() const;  // After stop(), or from AfterRound.

 private:
  static constexpr Nanos status_interval = std::chrono::milliseconds(10);

  Nanos next_millisecond() const {
    return std::chrono::ceil<std::chrono::milliseconds>(run_.now());
  }
  Nanos time_limit() const {
    return std::max(spec_.time_limit + extra_time_.load(), load_held_until_.load());
  }
  bool is_replay() const {
    return spec_.calibration && !spec_.chooses_rounds() && !spec_.in_rounds;
  }
  static void need_all_members(const std::vector<FaultRecord>& round);

  void pace(const std::stop_token& stop);
  bool play_timeline(const std::stop_token& stop);
  bool prepare_choices(const std::stop_token& stop);
  std::vector<FaultRecord> draw(rounds::Source& source);
  std::vector<FaultRecord> next_round(const std::stop_token& stop);
  bool play_and_recover(std::vector<FaultRecord> round, const std::stop_token& stop);
  bool recover_from_given(const std::vector<FaultRecord>& round, const std::stop_token& stop);
  void end_given_rounds(bool is_healthy, const std::stop_token& stop);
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
  void await_voters(const std::stop_token& stop);
  bool await_service(Nanos since, const std::stop_token& stop);
  void check_recovery(const std::vector<FaultRecord>& round, const std::stop_token& stop);
  bool may_stall(const std::string& node) const;
  bool is_stuck(const Node& node, Nanos since, const std::stop_token& stop);
  bool goes_on(const std::stop_token& stop);

  void restore_nodes(const std::stop_token& stop);
  bool serves_after(const std::string& fault, const std::string& node, const std::stop_token& stop);
  void make_up_for(Nanos lost);

  bool has_open_experiments() const;
  void hold_load_for_experiments();
  void hold_load_until(Nanos time);
  void see_leaders_of_groups();
  Nanos longest_outage() const;
  // One finding is enough, as each takes a minute, unless it may be waived.
  bool gives_up_on_writes() const { return has_missed_writes_ && !spec_.waivers.may_waive_stall(); }
  void see_outcome(const std::vector<FaultRecord>& round);

  Calibration measure(const std::stop_token& stop);
  FaultRecord kill_of_leader(int number) const;
  Nanos await_restart(const FaultRecord& kill, const std::stop_token& stop) const;
  std::vector<FaultRecord> play(std::vector<FaultRecord> round, const std::stop_token& stop);
  void save_round(const std::vector<FaultRecord>& round);

  LiveRun& run_;
  const RunSpec& spec_;
  FaultExecutor& faults_;
  Feedback& feedback_;
  const AfterRound after_round_;
  const Findings findings_;
  const RoundPlayer::Waits waits_;
  Cluster& cluster_ = run_.setting.cluster;
  System& system_ = run_.setting.system;
  Calm calm_{faults_};
  RoundPlayer player_{faults_};
  std::optional<MomentWatch> moments_{};  // Of the current round.
  // The sources of its rounds. Each learns from all rounds.
  GivenRounds given_{};
  UpgradeRounds upgrades_{spec_.chooses_rounds() ? spec_.schedule : std::vector<FaultRecord>{},
                          spec_.time_limit * 4 / 5};
  ExamRounds exam_{spec_.exam};
  std::optional<rounds::GeneratedRounds> planner_{};  // Once it has calibrated, as is the next.
  std::optional<OrdinaryFaults> ordinary_{};
  Rng rng_ = Rng::stream(spec_.seed, "round planner");
  rounds::AvailableFaults available_{};
  int rounds_played_ = 0;
  std::atomic<int> remaining_experiments_{0};
  std::string played_{};  // As schedule.toml has it.
  Nanos next_save_{};
  bool checks_recovery_ = false;
  bool is_round_sampled_ = true;  // With --rounds: a recovery check follows the last round.
  bool has_stalled_ = false;      // One finding is enough: each takes half a minute.
  std::atomic<bool> awaits_node_{false}, ends_load_{false};
  int leader_disputes_ = 0;  // In a row.
  bool gave_up_on_voters_ = false;
  int recovery_checks_ = 0, restores_ = 0;
  std::atomic<Nanos> extra_time_{}, load_held_until_{};
  std::atomic<bool> has_overrun_{
      false};                       // The load was held past its time, and does not end by itself.
  bool has_missed_writes_ = false;  // Under a fault that awaited them.
  bool has_bad_service_ = false;  // A node has stalled, or errors have lasted, for their full time.
  std::set<std::string> stuck_nodes_{}, abandoned_nodes_{};
  bool has_stopped_ = false;
  std::set<std::string> omitted_steps_{};
  std::jthread thread_;  // Last: it ends before the rest goes.
};

}  // namespace clew
