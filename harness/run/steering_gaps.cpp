// What a steered run has left untested.

#include <algorithm>

#include "harness/run/steering.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "nemesis/schedule/recovery_check.h"

namespace clew {

void Steering::report_gaps() const {
  const std::vector<std::string> scenarios =
      spec_.chosen_scenarios(planner_ ? checks_recovery_ : spec_.checks_recovery);
  const std::vector<std::string> unplayed =
      planner_ ? planner_->unplayed(available_.named_rounds) : scenarios;
  if (!unplayed.empty()) {
    const std::size_t all = scenarios.size() + spec_.available_faults.value().named_rounds.size();
    const auto seconds =
        static_cast<std::size_t>(std::chrono::ceil<std::chrono::seconds>(run_.now()).count());
    // At the pace of the rounds so far, with a tenth to spare, rounded up to ten seconds.
    const auto rounds = static_cast<std::size_t>(std::max(rounds_played_, 1));
    const std::size_t needed =
        (seconds * (rounds + unplayed.size()) * 11 / 10 / rounds + 9) / 10 * 10;
    const bool ran_out = run_.now() >= spec_.time_limit;
    run_.not_tested(
        {std::to_string(unplayed.size()) + " of " + std::to_string(all) + " scenarios",
         (ran_out ? "there was no time for " : "the run ended before ") + join(unplayed, ", "),
         ran_out ? "--time-limit " + std::to_string(needed) : "", gap_code::scenarios});
  }
  if (const auto failed = planner_ ? planner_->never_completed() : std::vector<std::string>{};
      !failed.empty())
    run_.not_tested({"the last steps of " + join(failed, ", "),
                     "an event did not occur, or a fault could not be applied; see the faults", "",
                     gap_code::scenarios});
  if (const auto skipped = planner_ ? planner_->skipped() : std::vector<std::string>{};
      !skipped.empty())
    run_.not_tested({"scenario " + join(skipped, ", "),
                     "they wait for an event that others waited for in vain", "",
                     gap_code::scenarios});
  if (!omitted_steps_.empty())
    run_.not_tested({"optional steps of scenarios",
                     "this system or cluster does not support " +
                         join(std::vector(omitted_steps_.begin(), omitted_steps_.end()), ", "),
                     ""});
  if (planner_ && !checks_recovery_) {
    const char* why = why_no_recovery_check;
    run_.not_tested({"whether each node can form a quorum after a restart", why, ""});
    std::vector<std::string> spared = spec_.chosen_scenarios(true);
    std::erase_if(spared, [&](const std::string& name) { return contains(scenarios, name); });
    if (!spared.empty())
      run_.not_tested({"scenarios that demand a quick recovery", why + (": " + join(spared, ", ")),
                       "", gap_code::slow_recovery});
  }
}

}  // namespace clew
