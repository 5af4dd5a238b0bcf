#include "harness/campaigns/explore/schedules.h"

#include <algorithm>

#include "harness/campaigns/explore/tuning.h"
#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "nemesis/schedule/named_rounds.h"

namespace clew::explore {
namespace {

struct RoundKind {
  const char* name;
  Nanos (*draw)(Draft&);  // Null: a scenario.
};

class ScheduleDraw {
 public:
  explicit ScheduleDraw(const ScheduleSetting& setting) : setting_(setting) {
    std::vector<const Palette::Faults*> urn;
    for (const Palette::Faults& each : palette_.faults)
      urn.insert(urn.end(), static_cast<std::size_t>(each.weight), &each);
    for (auto left = rng_.between(tuning::fewest_kinds, tuning::most_kinds);
         left > 0 && !urn.empty(); --left)
      faults_.push_back(rng_.pick(urn));
    const tuning::RoundOdds odds = setting.is_dense ? tuning::dense_rounds : tuning::mixed_rounds;
    const auto add_kind = [this](bool is_possible, std::size_t times, RoundKind kind) {
      if (is_possible) kinds_.insert(kinds_.end(), times, kind);
    };
    add_kind(!palette_.deposing.empty(), odds.successions, {"succession", draw_succession});
    add_kind(palette_.may_transfer, odds.handovers, {"handovers", draw_handovers});
    add_kind(setting.scenarios != nullptr && !palette_.scenarios.empty(), odds.scenarios, {});
    add_kind(!palette_.crashing.empty(), odds.crashes, {"crashes", draw_crashes});
    add_kind(!faults_.empty(), odds.chains, {"chain", draw_chain});
    // Without scenarios, only chains bring most kinds of fault to their full length.
    add_kind(palette_.scenarios.empty(), 4 * odds.chains, {"chain", draw_chain});
    rng_.shuffle(kinds_);
  }

  void keep(std::vector<FaultRecord> round, bool extends) {
    Draft draft = begin("");
    draft.round = round_of(round.front());
    draft.ids = static_cast<int>(round.size());
    draft.changes_members = std::ranges::any_of(
        round, [](const auto& step) { return effects_of(step).changes_membership; });
    start_ = std::ranges::min_element(round, {}, &FaultRecord::planned)->planned;
    move_round(round, -start_);
    draft.steps = std::move(round);
    add(draft, extends && !faults_.empty() ? draw_chain(draft) : Nanos{0});
  }

  std::vector<FaultRecord> finish() {
    do add_round();
    while (start_ < setting_.length);
    if (!palette_.has_leader) aim_at_no_leader(schedule_, {});
    return std::move(schedule_);
  }

 private:
  Draft begin(const std::string& name) {
    return {palette_, faults_, setting_.election, rng_, name + "#" + std::to_string(++rounds_)};
  }

  void add(Draft& draft, Nanos length) {
    move_round(draft.steps, start_);
    schedule_.insert(schedule_.end(), draft.steps.begin(), draft.steps.end());
    start_ += length + pause_;
  }

  void add_round() {
    const RoundKind kind = kinds_[static_cast<std::size_t>(rounds_) % kinds_.size()];
    if (kind.draw == nullptr) {
      const std::string name = setting_.scenarios->deal(palette_.scenarios, rng_);
      Draft draft = begin(name);
      return add(draft, draw_scenario(draft, name, rounds_));
    }
    Draft draft = begin(kind.name);
    add(draft, kind.draw(draft));
  }

  const ScheduleSetting& setting_;
  const Palette& palette_ = setting_.palette;
  Rng rng_ = Rng::stream(setting_.seed, "rounds");
  std::vector<const Palette::Faults*> faults_{};
  std::vector<RoundKind> kinds_{};
  std::vector<FaultRecord> schedule_{};
  const Nanos pause_ = in_elections(tuning::longest_moment, setting_.election);
  Nanos start_ = pause_;
  int rounds_ = 0;
};

}  // namespace

std::vector<FaultRecord> draw_rounds(const ScheduleSetting& setting) {
  return ScheduleDraw(setting).finish();
}

std::vector<FaultRecord> redraw_rounds(const std::vector<FaultRecord>& earlier, Nanos moment,
                                       const ScheduleSetting& setting) {
  auto rounds = named_rounds(earlier);
  std::erase_if(rounds, [&](const auto& round) { return start_of_round(round) >= moment; });
  ScheduleDraw draw(setting);
  for (const auto& round : rounds) draw.keep(round, &round == &rounds.back());
  return draw.finish();
}

std::vector<FaultRecord> as_played(const std::vector<FaultRecord>& schedule,
                                   const std::vector<FaultRecord>& played) {
  std::vector<FaultRecord> moved;
  for (std::vector<FaultRecord>& round : named_rounds(schedule)) {
    const auto first = std::ranges::find(played, round.front().id, &FaultRecord::id);
    if (first == played.end()) continue;
    move_round(round, first->planned - round.front().planned);
    moved.insert(moved.end(), round.begin(), round.end());
  }
  return moved;
}

}  // namespace clew::explore
