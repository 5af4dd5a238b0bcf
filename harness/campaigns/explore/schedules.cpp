#include "harness/campaigns/explore/schedules.h"

#include <algorithm>

#include "harness/campaigns/explore/tuning.h"
#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "harness/util/text.h"
#include "nemesis/schedule/named_rounds.h"

namespace clew::explore {
namespace {

bool is_crash(const FaultRecord& fault) {
  const FaultEffects effects = effects_of(fault);
  return effects.stops_nodes && effects.restarts_servers && !effects.changes_membership;
}

struct RoundKind {
  const char* name;
  Nanos (*draw)(Draft&);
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
    kinds_.insert(kinds_.end(), tuning::chains, {"chain", draw_chain});
    if (!palette_.deposing.empty())
      kinds_.insert(kinds_.end(), tuning::successions, {"succession", draw_succession});
    if (!palette_.delaying.empty())
      kinds_.insert(kinds_.end(), tuning::turmoils, {"turmoil", draw_turmoil});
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
    restart_crashed_nodes();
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
    start_ += length + draft.elections(tuning::between_rounds);
  }

  void add_round() {
    if (setting_.scenarios != nullptr) {
      const std::string name = setting_.scenarios->deal(palette_.scenarios, rng_);
      Draft draft = begin(name);
      return add(draft, draw_scenario(draft, name, rounds_));
    }
    const RoundKind kind = rng_.pick(kinds_);
    Draft draft = begin(kind.name);
    const Nanos length = kind.draw(draft);
    if (palette_.may_pause_clients && rng_.chance(tuning::some_clients_only))
      pause_some_clients(draft, length);
    add(draft, length);
  }

  // A node without clients forwards no request, which would wake or cure it.
  void pause_some_clients(Draft& draft, Nanos length) {
    std::vector<std::string> nodes = palette_.nodes;
    rng_.shuffle(nodes);
    nodes.resize(static_cast<std::size_t>(rng_.between(1, std::ssize(nodes))));
    draft.steps.push_back({.id = draft.next_id("idle-clients"),
                           .fault = "client-pause",
                           .target = join(nodes, "+"),
                           .planned_heal = length});
  }

  // Damage often shows only after a node has recovered, written and restarted.
  void restart_crashed_nodes() {
    std::vector<FaultRecord> crashes;
    std::ranges::copy_if(schedule_, std::back_inserter(crashes), is_crash);
    rng_.shuffle(crashes);
    crashes.resize(std::min(crashes.size(), tuning::second_restarts));
    Draft draft = begin("restart");
    const Nanos lasts = draft.elections(tuning::shortest_fault);
    for (const FaultRecord& crash : crashes) {
      const Nanos time = 2 * lasts * draft.ids;
      draft.steps.push_back({.id = draft.next_id("kill"),
                             .fault = "kill",
                             .target = "hit:" + crash.id,
                             .planned = time,
                             .planned_heal = time + lasts});
    }
    add(draft, Nanos{0});
  }

  const ScheduleSetting& setting_;
  const Palette& palette_ = setting_.palette;
  Rng rng_ = Rng::stream(setting_.seed, "rounds");
  std::vector<const Palette::Faults*> faults_{};
  std::vector<RoundKind> kinds_{};
  std::vector<FaultRecord> schedule_{};
  Nanos start_ = in_elections(tuning::between_rounds, setting_.election);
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
