#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/campaigns/launcher/launcher.h"
#include "harness/campaigns/minimize/run_plan.h"

namespace clew::explore {

// Which rounds, faults and settings keep ending runs in a way that the search knows already. A
// shallow bug would otherwise take most of its time.
class Repeats {
 public:
  void see(const RunPlan& plan, const RunRecord& run, bool is_repeat);

  // The chance with which to keep what was drawn: 1 until something has repeated.
  double weight(const std::vector<FaultRecord>& round) const;
  double weight(const RunPlan& plan) const;

 private:
  struct Count {
    double all = 0, repeats = 0;
    double rate() const { return repeats / (all + 2); }  // One case says little.
  };

  void count(const std::set<std::string>& traits, bool is_repeat);
  double highest_rate(const std::set<std::string>& traits) const;

  std::map<std::string, Count> counts_{};
};

}  // namespace clew::explore
