#include "reports/results/fault_shortfall.h"

#include <algorithm>
#include <map>

#include "checkers/oracles/fault_facts.h"
#include "checkers/oracles/oracle.h"
#include "harness/fault_effects.h"
#include "harness/fault_state/calibration_round.h"
#include "harness/fault_state/round_step.h"
#include "harness/records/code_stall.h"
#include "harness/util/text.h"
#include "reports/results/load_pauses.h"
#include "reports/wording.h"

namespace clew {
namespace {

// One or two faults may be lost to a busy machine, and a run with three has tested something.
constexpr std::size_t several = 3;
constexpr std::size_t least_share = 4;  // One in so many rounds.
constexpr std::size_t ample_rounds = 10;
// Whoever asks for a shorter run does not expect much of it.
constexpr Nanos full_run = std::chrono::seconds(30);
constexpr std::string_view time_limit_option = "--time-limit";

// A round of a scenario counts once, and so does a fault outside of one. The calibration and the
// recovery checks do not count.
struct Rounds {
  std::size_t planned = 0, effective = 0;
  std::size_t unreached = 0;  // There was no time for them.
  bool has_scenarios = false, has_calibration = false;
};

Rounds rounds_of(const std::vector<FaultRecord>& faults) {
  struct Round {
    bool is_effective = false, was_reached = false;
  };
  Rounds out;
  std::map<std::string, Round> rounds;
  for (const FaultRecord& fault : faults) {
    if (effects_of(fault).observes_only) continue;
    const RoundStep step = step_of(fault);
    if (step.scenario == calibration_scenario) {
      out.has_calibration = true;
      continue;
    }
    out.has_scenarios |= !step.round.empty();
    Round& round = rounds[step.round.empty() ? fault.id : step.round];
    round.is_effective |= fault.verified;
    round.was_reached |= fault.verified || !was_left_out(fault);
  }
  out.planned = rounds.size();
  for (const auto& [name, round] : rounds) {
    out.effective += round.is_effective ? 1U : 0U;
    out.unreached += round.was_reached ? 0U : 1U;
  }
  return out;
}

// "could not be applied: no leader was known (9 faults)"
std::string commonest_obstacle(const std::vector<FaultRecord>& faults) {
  std::map<std::string, std::size_t> obstacles;
  for (const FaultRecord& fault : faults) {
    if (fault.verified || effects_of(fault).observes_only) continue;
    ++obstacles[!fault.error.empty()     ? plain(fault.error, 160)
                : fault.applied != never ? "no effect was seen"
                                         : "the load ended before their turn"];
  }
  const auto most = std::ranges::max_element(
      obstacles, [](const auto& a, const auto& b) { return a.second < b.second; });
  return most == obstacles.end() ? "" : most->first + " (" + counted(most->second, "fault") + ")";
}

// A run that was to stall at a certain place, and never did, says nothing about that place.
std::optional<FaultShortfall> missed_place(const std::vector<FaultRecord>& faults) {
  std::map<std::string, std::vector<FaultRecord>> by_place;
  for (const FaultRecord& fault : faults)
    if (const std::string place = named_places(fault); !place.empty())
      by_place[place].push_back(fault);
  for (const auto& [place, stalls] : by_place)
    if (std::ranges::none_of(stalls, &FaultRecord::verified))
      return FaultShortfall{.what = "nothing stalled at " + plain(place, 120),
                            .reason = commonest_obstacle(stalls)};
  return std::nullopt;
}

bool has_met_an_experiment(const Results& results) {
  return results.coverage.exam &&
         std::ranges::count(results.coverage.exam->experiments, ExperimentResult::Status::met,
                            &ExperimentResult::status) > 0;
}

bool went_to_its_end(const Results& results) {
  return std::ranges::count(results.verdicts, completion_checker, &Verdict::checker) == 0;
}

// What a steered run says that its remaining scenarios need; empty if it had time for all.
std::string time_for_scenarios(const Results& results) {
  for (const Untested& gap : results.coverage.untested)
    if (gap.code == gap_code::scenarios && gap.enable.starts_with(time_limit_option))
      return gap.enable;
  return {};
}

std::string command_with(const Results& results, const std::string& time_limit) {
  std::vector<std::string> words = split_by(results.repeat_command, " ");
  std::erase_if(words, [](const std::string& word) {
    return word.starts_with(std::string(time_limit_option) + "=");
  });
  words.push_back(time_limit);
  return join(words, " ");
}

}  // namespace

std::optional<FaultShortfall> fault_shortfall(const Results& results) {
  if (!went_to_its_end(results)) return std::nullopt;
  const std::vector<FaultRecord>& faults = results.faults;
  std::size_t failed = 0, applied = 0;
  for (const FaultRecord& fault : faults)
    if (!was_left_out(fault) && !effects_of(fault).observes_only)
      ++(fault.applied == never ? failed : applied);
  const Rounds rounds = rounds_of(faults);
  std::string what;
  if (failed >= several && failed > applied)
    what = grouped(failed) + " of " + counted(failed + applied, "fault") + " could not be applied";
  else if (rounds.effective < several && least_share * rounds.effective < rounds.planned &&
           rounds.planned - rounds.effective >= several)
    what = "only " + grouped(rounds.effective) + " of " + grouped(rounds.planned) +
           (rounds.has_scenarios ? " rounds of faults" : " faults") + " took effect";
  else if (rounds.has_calibration && rounds.effective == 0 && results.time_limit >= full_run &&
           !has_met_an_experiment(results))  // The calibration's kill can be one.
    what = "no fault took effect after the calibration";
  if (what.empty()) return missed_place(faults);
  return FaultShortfall{.what = what, .reason = commonest_obstacle(faults)};
}

std::string slow_system_line(const Results& results) {
  if (results.outcome == Outcome::invalid || results.time_limit < full_run ||
      results.repeat_command.empty() || results.nemesis.starts_with("schedule ") ||
      !went_to_its_end(results))
    return {};
  const Rounds rounds = rounds_of(results.faults);
  if (rounds.effective >= ample_rounds) return {};
  std::string longer = time_for_scenarios(results), done;
  const std::size_t reached = rounds.planned - rounds.unreached;
  if (!longer.empty() && rounds.has_calibration && reached < ample_rounds) {
    done = counted(reached, "round") + " of faults";
    if (std::ranges::none_of(results.faults, [](const FaultRecord& it) {
          return it.verified && effects_of(it).loses_unsynced_writes;
        }))
      done += ", and no power loss";
  } else if (rounds.unreached > reached && reached > 0) {
    done = grouped(reached) + " of " + grouped(rounds.planned) +
           (rounds.has_scenarios ? " rounds of faults" : " faults");
    const Nanos needed = results.time_limit / static_cast<std::int64_t>(reached) *
                         static_cast<std::int64_t>(rounds.planned);
    longer = std::string(time_limit_option) + " " +
             std::to_string(std::chrono::ceil<std::chrono::minutes>(needed).count()) + "m";
  } else {
    return {};
  }
  const std::string limit = format_duration(results.time_limit);
  const std::string what = "This run shows little: in " + limit + " there was time for " + done;
  // One long wait says nothing about how long the other rounds would take.
  const Nanos paused =
      results.time_limit - LoadPauses(results.faults, true).unpaused(Nanos{0}, results.time_limit);
  if (3 * paused >= results.time_limit)
    return what + ". clew kept all writes paused for " + format_duration(paused) +
           "; the report's fault schedule shows what it waited for.";
  return what + ". To test it: " + plain(command_with(results, longer), 2000);
}

}  // namespace clew
