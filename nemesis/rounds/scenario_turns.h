#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "nemesis/planner/adaptation.h"
#include "nemesis/rounds/chooser.h"
#include "nemesis/rounds/draft.h"
#include "nemesis/rounds/memory.h"

namespace clew::rounds {

// Which scenario goes next: the one that adds most missing coverage for each second that it takes
// on this system. Its constants are in tuning.h.
class ScenarioTurns {
 public:
  explicit ScenarioTurns(Chooser chooser) : chooser_(std::move(chooser)) {}

  // Those of the run that can start now.
  std::vector<std::string> open(const PlannerSetting& run, Nanos time_left) const;
  // One must be open. Every second turn is by lot where time is scarce.
  std::string choose(const PlannerSetting& run, const Draft& draft, int turn) const;
  // Adds the steps of the scenario that the draft is named after, and returns about how long they
  // take.
  Nanos draw(const PlannerSetting& run, Draft& draft) const;

  void count(const std::string& name, const PlannerSetting& run);  // As if all went well.
  // In a test, a round that missed a step or its situation counts less, so it is repeated sooner.
  void learn(const Round& played, const PlannerSetting& run);
  // From its start to that of the next round.
  void see_length(const std::string& name, Nanos length) { records_[name].length = length; }
  void exchange(Memory::Turns& all) { chooser_.exchange(all); }

  // It waits for an event that others have waited for in vain.
  bool waits_in_vain(const std::string& name, const PlannerSetting& run) const;
  bool has_completed(const std::string& name) const { return record_of(name).completed > 0; }

 private:
  struct Record {
    int plays = 0, completed = 0;
    std::optional<Nanos> length{};  // Of its last round.
  };

  Record record_of(const std::string& name) const;
  std::chrono::duration<double> cost(const std::string& name, const PlannerSetting& run) const;
  bool is_time_scarce(const PlannerSetting& run, Nanos end) const;
  void see_triggers(const Round& played, const std::set<std::string>& triggers);

  Chooser chooser_;
  std::map<std::string, Record> records_{};
  std::set<std::string> fired_{};  // Triggers, as is the next.
  std::multiset<std::string> missed_{};
  int absence_ = 1;  // How many times longer than written a node must be away to need a snapshot.
};

}  // namespace clew::rounds
