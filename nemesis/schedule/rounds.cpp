#include "nemesis/schedule/rounds.h"

#include <algorithm>
#include <array>
#include <set>

#include "harness/fault_effects.h"
#include "harness/rng.h"
#include "nemesis/faults/packet.h"
#include "nemesis/rounds/chooser.h"
#include "nemesis/schedule/fault_deck.h"
#include "nemesis/schedule/optional_steps.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/scenarios.h"

namespace clew {
namespace {

using std::chrono::milliseconds;
using Names = std::vector<std::string>;

// Between rounds, in percent of --nemesis-interval.
constexpr int least_quiet = 6;
constexpr int most_quiet = 12;
// A quick scenario is over after this long, and the next round may come. If not, that one waits
// (see timeline.h).
constexpr milliseconds usual_length{1320};

// How many rounds are played on slow links: what takes long to arrive is overtaken by more.
constexpr double slow_share = 0.5;
// Reads at followers cross them four times, and must be answered before their clients give up.
constexpr std::array slow_links{"5ms", "10ms", "15ms"};
constexpr milliseconds catching_up{100};  // They stay slow after the last heal.

// Of one fault that is in no scenario.
constexpr milliseconds latest_begin{800};
constexpr milliseconds shortest_fault{800};
constexpr milliseconds longest_fault{2500};
constexpr std::size_t most_at_once = 3;

Nanos between(Nanos low, Nanos high, Rng& rng) {
  const auto ms = [](Nanos time) { return std::chrono::ceil<milliseconds>(time).count(); };
  return milliseconds(rng.between(ms(low), std::max(ms(low), ms(high))));
}

// By when all of it is healed.
Nanos end_of(const std::vector<FaultRecord>& round) {
  Nanos end{};
  for (const FaultRecord& fault : round)
    end = std::max(end, fault.on.event.empty() ? fault.planned_heal : fault.latest + fault.lasts);
  return end;
}

bool repeats_first(const std::string& kind) {
  return !kind.empty() && scenario_traits(kind).repeat_first;
}

Nanos usual_end_of(const std::vector<FaultRecord>& round, Nanos start) {
  return round_of(round.front()).empty() ? end_of(round) : start + usual_length;
}

class Rounds {
 public:
  Rounds(const std::vector<FaultSpec>& asked,
         const std::map<std::string, std::vector<FaultSpec>>& others, std::uint64_t seed)
      : rng_(Rng::stream(seed, "rounds")) {
    for (const FaultSpec& spec : asked) {
      const Names named = spec.kind.empty() ? open_loop_scenarios() : Names{spec.kind};
      kinds_.insert(kinds_.end(), named.begin(), named.end());
    }
    for (const auto& [fault, specs] : others) {
      classes_.push_back(fault);
      decks_.emplace(fault, FaultDeck(fault, specs, seed));
    }
    const std::size_t scenarios = kinds_.size();
    if (!classes_.empty()) kinds_.resize(scenarios + (scenarios + 4) / 5);
    for (std::size_t i = 0; i < kinds_.size(); ++i) {
      offers_.push_back({{{std::to_string(i), 1}}});
      if (may_take_longer(kinds_[i])) is_long_.insert(kinds_[i]);
      // The first turn has one round of other faults: a minute has room for each scenario, and for
      // little more.
      if (i > scenarios) turns_.count(offers_.back().goals);
    }
  }

  std::vector<FaultRecord> next(Nanos start) {
    constexpr double ahead = 4;
    for (std::size_t i = 0; i < kinds_.size(); ++i)
      offers_[i].goals.begin()->second =
          (count_.contains(kinds_[i]) ? repeats_first(kinds_[i]) : is_long_.contains(kinds_[i]))
              ? ahead
              : 1;
    const std::string& kind = kinds_[turns_.choose(offers_, rng_)];
    if (kind.empty()) return some_at_once(start);
    const std::string round = kind + "#" + std::to_string(++count_[kind]);
    std::vector<FaultRecord> faults = scenario_at(kind, round, start);
    maybe_slow_down(faults, round, start, rng_);
    return faults;
  }
  Nanos quiet(Nanos interval) {
    return between(interval * least_quiet / 100, interval * most_quiet / 100, rng_);
  }

 private:
  std::vector<FaultRecord> some_at_once(Nanos start) {
    rng_.shuffle(classes_);
    const std::size_t many = 1 + rng_.below(std::min(most_at_once, classes_.size()));
    std::vector<FaultRecord> faults;
    for (std::size_t i = 0; i < many; ++i) {
      const std::string& fault = classes_[i];
      const Nanos at = start + (i == 0 ? Nanos{0} : between({}, latest_begin, rng_));
      FaultRecord entry{.id = fault + "#" + std::to_string(++count_[fault]),
                        .fault = fault,
                        .planned = at,
                        .planned_heal = at + between(shortest_fault, longest_fault, rng_)};
      decks_.at(fault).deal(entry);
      faults.push_back(std::move(entry));
    }
    return faults;
  }

  Rng rng_;
  Names kinds_{};    // Of rounds: scenarios by name, "" for one of other faults.
  Names classes_{};  // Of other faults.
  std::map<std::string, FaultDeck> decks_{};
  std::map<std::string, int> count_{};
  std::set<std::string> is_long_{};
  std::vector<rounds::Chooser::Offer> offers_{};  // By place in kinds_.
  rounds::Chooser turns_{rounds::Chooser::in_turn};
};

}  // namespace

bool may_take_longer(const std::string& kind) {
  if (kind.empty()) return false;
  const std::vector<FaultRecord> faults = scenario_at(kind, kind, {});
  return std::any_of(faults.begin(), faults.end(), [](const FaultRecord& fault) {
    return make_fault(fault)->overtime() > Nanos{0};
  });
}

void maybe_slow_down(std::vector<FaultRecord>& faults, const std::string& round, Nanos start,
                     Rng& rng) {
  if (!rng.chance(slow_share) ||
      std::any_of(faults.begin(), faults.end(),
                  [](const FaultRecord& fault) { return effects_of(fault).needs_fast_links; }))
    return;
  FaultRecord slow = delay_of_all_links(slow_links[rng.below(slow_links.size())]);
  slow.id = round + "/slow";
  slow.planned = start;
  slow.planned_heal = start + longest_fault;
  slow.until = {.event = "healed", .match = faults.back().id, .delay = catching_up};
  faults.insert(faults.begin(), std::move(slow));
}

std::vector<FaultRecord> draw_rounds(const std::vector<FaultSpec>& asked,
                                     const std::map<std::string, std::vector<FaultSpec>>& others,
                                     std::uint64_t seed, Nanos start, Nanos end, Nanos interval) {
  Rounds rounds(asked, others, seed);
  std::vector<FaultRecord> schedule;
  while (true) {
    std::vector<FaultRecord> round = rounds.next(start);
    if (end_of(round) > end) return schedule;
    const Nanos over = usual_end_of(round, start);
    schedule.insert(schedule.end(), std::make_move_iterator(round.begin()),
                    std::make_move_iterator(round.end()));
    start = over + rounds.quiet(interval);
  }
}

void spare_disks(std::vector<FaultRecord>& schedule) {
  for (FaultRecord& entry : schedule) {
    const std::string_view substitute = effects_of(entry).without_lossy_disks;
    if (round_of(entry).empty() || substitute.empty()) continue;
    entry.fault = substitute;
    entry.parameters.clear();
  }
}

void spare_large_values(std::vector<FaultRecord>& schedule) {
  std::erase_if(schedule, [](const FaultRecord& entry) {
    return !round_of(entry).empty() && effects_of(entry).writes_large_values;
  });
}

std::vector<FaultRecord> simplest_form(const std::string& scenario, bool disks_spared) {
  std::vector<FaultRecord> steps = required_steps(scenario);
  if (disks_spared) spare_disks(steps);
  spare_large_values(steps);
  return steps;
}

bool is_playable(const std::string& scenario, bool disks_spared,
                 const std::function<bool(const FaultRecord&)>& impossible) {
  return std::ranges::none_of(simplest_form(scenario, disks_spared), impossible);
}

void leave_out_scenarios(std::vector<FaultSpec>& specs, bool disks_spared,
                         const std::function<bool(const FaultRecord&)>& impossible) {
  std::vector<FaultSpec> left;
  for (const FaultSpec& spec : specs) {
    if (spec.fault != scenario_class || !spec.kind.empty()) {
      left.push_back(spec);
      continue;
    }
    for (const std::string& name : open_loop_scenarios()) {
      if (!is_playable(name, disks_spared, impossible)) continue;
      left.push_back(spec);
      left.back().kind = name;
    }
  }
  specs = std::move(left);
}

}  // namespace clew
