#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "nemesis/exam/exam_plan.h"
#include "nemesis/exam/experiment.h"
#include "nemesis/rounds/source.h"

namespace clew {

// The experiments of a run, as a source of rounds. Each is played until it is met, or has missed a
// few times with ever longer waits. It also judges the experiments that a schedule brings.
class ExamRounds final : public rounds::Source {
 public:
  // What is known of the system's speed. Zero: not measured.
  struct Pace {
    Nanos restart{};
    Nanos longest_outage = progress_limit;  // That the liveness check allows.
  };

  explicit ExamRounds(ExamPlan plan);

  void set_pace(const Pace& pace) { pace_ = pace; }
  // Before each round of a system with groups: the leader of each, or "".
  void see_leaders(std::map<std::string, std::string> by_group);
  // Whether the logs would show a situation. A round does not wait longer for one that they hide.
  void observe_by(std::function<bool(const std::string&)> is_observable);
  // It then draws each once.
  void allow_only_quick(bool only) { is_only_quick_ = only; }

  Nanos draw(rounds::Draft& draft) override;
  void learn(const std::vector<FaultRecord>& drawn, const rounds::Played& played) override;

  std::vector<std::string> remaining() const;  // Those that it would still draw.
  // `why_unplayed` is for those that it had no turn for.
  Exam result(const Untested& why_unplayed) const;

 private:
  struct Case {
    std::string target{};
    int drawn = 0, met = 0, missed = 0, spoiled = 0;
    std::optional<Miss> miss{};  // The last.
  };
  struct State {
    ExamPlan::Entry plan{};
    const Experiment* experiment = nullptr;
    std::vector<Case> cases{};
    std::set<std::string> met_groups{};
    int rounds = 0;
  };

  bool is_met(const State& state, const Case& it) const;
  bool is_due(const State& state, const Case& it) const;
  std::string open_group(const State& state) const;
  std::vector<FaultRecord> round_of_case(const State& state, const Case& it,
                                         const rounds::Draft& draft) const;
  void judge(State& state, const std::vector<FaultRecord>& round);
  ExperimentResult result_of(const State& state, const Untested& why_unplayed) const;

  const ExamPlan plan_;
  std::vector<State> states_{};
  Pace pace_{};
  std::map<std::string, std::string> leaders_{};
  std::function<bool(const std::string&)> is_observable_ = [](const std::string&) { return true; };
  std::size_t most_group_rounds_ = 12;
  bool is_only_quick_ = false;
};

// A fault that lasts until the other nodes take writes, as the first step of leader-killed does.
FaultRecord until_failover(const std::string& id, const std::string& fault,
                           const std::string& target, Nanos longest_outage);

}  // namespace clew
