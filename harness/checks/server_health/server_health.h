#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/scan.h"
#include "checkers/verdict.h"
#include "harness/alarm.h"
#include "harness/checks/explained_panics.h"
#include "harness/fault_record.h"
#include "harness/history.h"

namespace clew {

using AlarmTimes = std::map<std::string, std::vector<Nanos>>;  // Of the panics, by node.

// Hears what the servers of a run say, and judges what they say of themselves. One that calls
// itself broken is a finding though each answer fits: invalid, with the anomaly of its first
// alarm. What the faults of the run explain is no finding (see excuses.h): a server may end itself
// when its disk fails. Data that clew ruined leaves the verdict unknown.
class ServerHealth final : public EventScan {
 public:
  // The system tells what its alarms are.
  explicit ServerHealth(std::vector<Alarm> alarms) : alarms_(std::move(alarms)) {}

  // An error that a client of `node` got, or a line of that node's log.
  void hear(const std::string& node, std::string_view text, Nanos time = never);
  void hear(const History& history);  // The errors of all its operations.
  void see(const ClientEvent& event) override;
  // Takes every line of a log in order, so it also learns where a runtime error happened.
  void read_log_line(const std::string& node, std::string_view line, bool may_be_alarm);

  // A membership change excuses no panic that `times` places outside it.
  // `logged_at` gives the time of a log line, as RunEvidence does.
  Verdict verdict(
      const std::vector<FaultRecord>& faults, const AlarmTimes& times = {},
      const std::function<Nanos(const std::string&, const std::string&)>& logged_at = {}) const;

 private:
  struct Heard {
    std::size_t times = 0;
    std::string words{};  // The first time.
    std::string last_words{};
    std::string runtime_error{};     // The first, such as a nil dereference.
    Nanos first_error = never;       // When a client first got it.
    std::vector<Symptom> untimed{};  // What is not in `panics_`.
  };
  struct Panic {
    std::size_t alarm = 0;
    std::string words{};
    Symptom symptom{};
  };
  // What the node said that no fault explains, and when. Nothing if `times` does not have
  // one time for each of its panics, so that they cannot be told apart.
  std::optional<Heard> heard_without_excuse(std::size_t alarm, const std::string& node,
                                            const std::vector<FaultRecord>& faults,
                                            const AlarmTimes& times) const;
  // Likewise `never`.
  Nanos time_of_panic(const std::string& node, const std::string& words,
                      const AlarmTimes& times) const;
  // The different things that the node said with this alarm, without the panics that a fault
  // explains. `despite_faults`: only runtime errors, which none does.
  void add_symptoms(Verdict& verdict, std::size_t alarm, const std::string& node,
                    const std::vector<FaultRecord>& faults, const AlarmTimes& times,
                    bool despite_faults) const;

  std::vector<Alarm> alarms_;
  std::map<std::string, std::vector<Panic>> panics_{};            // The first in each node's log.
  std::map<std::pair<std::size_t, std::string>, Heard> heard_{};  // By alarm and node.
  // The latest panics of a node, while a frame of their stack may still follow.
  struct {
    std::string node{};
    std::size_t first = 0;
    int lines_left = 0;
  } unsited_{};
  std::string site_before_{};  // What the last line said of a panic that follows it.
};

}  // namespace clew
