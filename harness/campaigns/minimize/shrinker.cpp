#include "harness/campaigns/minimize/shrinker.h"

#include <algorithm>
#include <cmath>
#include <span>

#include "harness/campaigns/minimize/stall_places.h"
#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "harness/records/code_stall.h"
#include "harness/util/nearest.h"

namespace clew {
namespace {

// A smaller schedule is another run, in which a race may not come back.
constexpr std::uint64_t fewest_seeds = 8, most_seeds = 24, most_lab_misses = 6;
constexpr std::size_t recent_episodes = 4, most_single_faults = 48;
constexpr Nanos shortest_margin = std::chrono::milliseconds(500);

// Chances are relative to 1, that of an arbitrary cut. They are estimates that only order the
// runs: a wrong one costs time, and cannot give a plan that does not fail.
constexpr double chance_of_suspects = 3;  // The finding itself points at these faults.
// Once a plan is accepted, it is better to cut it down than to guess anew.
constexpr double later_chance_of_suspects = 0.5, later_chance_without_faults = 0.2;
constexpr double chance_without_last_episodes = 0.3;  // They mostly hold the cause.

// A reader gains more from one fault less, so these equal the saving of one fault in 17 to 50.
constexpr double gain_of_few_clients = 0.06;    // Two halvings in one run.
constexpr double gain_of_half_the_time = 0.04;  // It also makes every later run cheaper.
constexpr double gain_of_half_the_clients = 0.03;
constexpr double gain_of_fewer_nodes = 0.02;  // Other quorums are the likeliest to lose the bug.

double size_of(const RunPlan& plan) {
  return static_cast<double>((plan.schedule.size() + 1) *
                             std::max<std::size_t>(place_count(plan), 1));
}

// Not every symptom has a time. A run in rounds ends with its last one, long before its limit.
Nanos time_to_fail(const FailedPlan& failure) {
  Nanos last_heal{};
  for (const FaultRecord& fault : failure.played)
    if (fault.applied != never) last_heal = std::max(last_heal, fault.healed);
  const Nanos end =
      failure.symptom == never && failure.plan.is_in_rounds() ? last_heal : failure.symptom;
  return std::min(end, failure.plan.time_limit);
}

// Equal for plans that differ only in their seed, or slightly in their times.
std::string outline_of(const RunPlan& plan) {
  std::string outline = milliseconds_text(plan.schedule.empty() ? plan.time_limit : plan.margin);
  for (const auto& [option, value] : plan.options) outline += " " + value;
  for (const FaultRecord& fault : plan.schedule)
    outline += " " + fault.id + " " + fault.target + named_places(fault);
  return outline;
}

}  // namespace

PlanShrinker::PlanShrinker(FailedPlan first, TrialSetting setting)
    : first_(std::move(first)), setting_(setting), fails_fast_(first_.plan.fails_fast) {
  if (setting.is_first_known) accepted_.push_back({first_});
  list_candidates();
}

void PlanShrinker::try_first(RunPlan plan) {
  constexpr double first_of_all = 1e9;
  fails_fast_ = plan.fails_fast;
  candidates_[listed_++] = {.plan = std::move(plan),
                            .worth = first_of_all,
                            .most_misses = setting_.is_deterministic ? 1 : most_lab_misses};
}

void PlanShrinker::list_candidates() {
  for (const auto& [number, it] : candidates_) misses_[it.outline] = it.rate.tries - it.rate.hits;
  candidates_.clear();
  const Episodes all = episodes_of(best());
  add_fewer_faults(all);
  add_fewer_episodes(all);
  add_fewer_places(all);
  if (!best().plan.is_in_rounds() && !accepted_.empty()) add_smaller_runs(all);
  if (best().plan.is_in_rounds() && setting_.is_deterministic) add_prefixes(all);
}

// Such a run is the same up to its last round, and its final reads may show the damage. So these
// come first: they show which round did it.
void PlanShrinker::add_prefixes(const Episodes& all) {
  constexpr double ahead_of_all = 100;
  if (accepted_.empty())
    candidates_[listed_++] = {.plan = best().plan, .worth = ahead_of_all / 2, .most_misses = 1};
  for (std::size_t age = 1; age <= std::min<std::size_t>(2, all.size()); ++age) {
    RunPlan prefix = best().plan;
    while (round_of(prefix.schedule.back()) != round_of(all[all.size() - age].faults.front()))
      prefix.schedule.pop_back();
    if (size_of(prefix) < size_of(best().plan))
      candidates_[listed_++] = {.plan = std::move(prefix),
                                .worth = ahead_of_all * static_cast<double>(age),
                                .most_misses = 1};
  }
}

// The cause is most often just before the symptom. Delta debugging finds it elsewhere.
void PlanShrinker::add_fewer_episodes(const Episodes& all) {
  constexpr std::size_t most_parts = 16;
  const auto add_ages = [&](double chance, const std::function<bool(std::size_t)>& stays) {
    add(keeping(all, best(),
                [&](const auto& /*fault*/, std::size_t at) { return stays(all.size() - at); }),
        chance);
  };
  for (std::size_t age = 1; age <= std::min(all.size(), recent_episodes); ++age) {
    const double is_cause = 1 / static_cast<double>(age * age);
    add_ages(2 * is_cause, [&](std::size_t it) { return it == age; });
    add_ages(is_cause, [&](std::size_t it) { return it == age || it == 1; });
  }
  for (std::size_t last = 2; last < 2 * all.size(); last *= 2)
    add_ages(1, [&](std::size_t it) { return it <= last; });
  for (std::size_t part = all.size();
       !accepted_.empty() && part > 1 && part * most_parts > all.size();) {
    part = (part + 1) / 2;
    for (std::size_t from = 0; from < all.size(); from += part)
      add_ages(from == 0 ? chance_without_last_episodes : 1,
               [&](std::size_t it) { return it <= from || it > from + part; });
  }
}

void PlanShrinker::add_fewer_faults(const Episodes& all) {
  const auto only = [&](const std::function<bool(const std::string&)>& stays) {
    return keeping(all, best(),
                   [&](const FaultRecord& fault, std::size_t /*at*/) { return stays(fault.id); });
  };
  add({}, accepted_.empty() ? 1 : later_chance_without_faults);
  for (const std::vector<std::string>& ids : best().suspects) {
    Episodes guess = only([&](const std::string& id) { return contains(ids, id); });
    if (guess.empty()) continue;
    add(guess, accepted_.empty() ? chance_of_suspects : later_chance_of_suspects);
    // Without the scenario that kept it away, a node that was spared often brings the writes back.
    FaultRecord& fault = guess.front().faults.front();
    if (ids.size() > 1 || !effects_of(fault).loses_unsynced_writes) continue;
    fault.target = "all";
    add(guess, accepted_.empty() ? chance_of_suspects : later_chance_of_suspects);
  }
  if (accepted_.empty() || best().plan.schedule.size() > most_single_faults) return;
  for (const Episode& episode : all)
    for (const FaultRecord& fault : episode.faults)
      add(only([&](const std::string& id) { return id != fault.id; }), 1);
}

// With fewer places each one stalls more often, so the right one alone fails readily.
void PlanShrinker::add_fewer_places(const Episodes& all) {
  const std::vector<std::string> places = suspect_places(best());
  for (std::size_t size = 1; size < 2 * places.size(); size *= 2)
    for (std::size_t from = 0; from < places.size(); from += size) {
      const auto part = std::span(places).subspan(from, std::min(size, places.size() - from));
      add(stalling_at(all, {part.begin(), part.end()}),
          2 * chance_of_suspects * static_cast<double>(part.size()) /
              static_cast<double>(from + part.size() + 3));
    }
}

void PlanShrinker::add_smaller_runs(const Episodes& all) {
  const RunPlan& plan = best().plan;
  const int clients = plan.number("concurrency"), nodes = plan.number("nodes");
  const auto add_with = [&](const std::map<std::string, int>& numbers, double gain) {
    RunPlan smaller = plan;
    for (const auto& [option, number] : numbers) smaller.options[option] = std::to_string(number);
    add(std::move(smaller), all, gain);
  };
  // Few bugs need a crowd, so one leap mostly saves several halvings.
  if (nodes > 0 && clients > 4 * nodes) add_with({{"concurrency", 2 * nodes}}, gain_of_few_clients);
  if (clients > std::max(nodes, 1))
    add_with({{"concurrency", std::max(nodes, clients / 2)}}, gain_of_half_the_clients);
  if (nodes >= 3)
    add_with({{"nodes", nodes - 2}, {"concurrency", std::max(1, clients / nodes) * (nodes - 2)}},
             gain_of_fewer_nodes);
  RunPlan shorter = plan;
  shorter.margin /= 2;
  if (all.empty()) shorter.time_limit /= 2;
  if (all.empty() ? shorter.time_limit > shortest_margin : shorter.margin >= shortest_margin)
    add(all.empty() ? shorter : with_episodes(shorter, all), all, gain_of_half_the_time);
}

void PlanShrinker::add(const Episodes& episodes, double chance) {
  RunPlan plan = with_episodes(best().plan, episodes);
  if (episodes.empty() && best().plan.schedule.size() <= 1)  // Time alone may bring it about.
    plan.time_limit = time_to_fail(best()) + setting_.election;
  const double saving = accepted_.empty() ? 1 : std::log(size_of(best().plan) / size_of(plan));
  if (saving > 0) add(std::move(plan), episodes, chance * saving);
}

// The rarer the best plan fails, the more runs of a smaller one may pass.
void PlanShrinker::add(RunPlan plan, const Episodes& episodes, double gain) {
  const double worth = gain / static_cast<double>(episodes.size() + 1);
  const std::string outline = outline_of(plan);
  for (auto& [number, known] : candidates_)
    if (known.outline == outline) return void(known.worth = std::max(known.worth, worth));
  Candidate candidate{std::move(plan), episodes, worth, 1, most_seeds, {.tries = misses_[outline]},
                      outline};
  const Rate rate = accepted_.empty() ? Rate{} : accepted_.back().rate;
  if (rate.tries > 0 && setting_.is_deterministic) {
    candidate.most_misses = std::clamp(3 * rate.tries, fewest_seeds, most_seeds);
  } else if (rate.tries > 0) {
    // A late step gains little, so it must not cost much of the rate.
    candidate.needed_hits = episodes.size() > recent_episodes ? 1 : episodes.size() > 1 ? 2 : 3;
    const std::uint64_t expected =
        candidate.needed_hits * (rate.tries - rate.hits + 1) / (rate.hits + 1);
    candidate.most_misses = std::min(expected + 2, most_lab_misses);
  }
  // Few bugs show without any fault.
  if (episodes.empty() && !best().plan.schedule.empty()) candidate.most_misses = 2;
  candidates_[listed_++] = std::move(candidate);
}

// With the same seed and leader, the faults hit the same nodes. The lead-in also stands in for the
// writes of the rounds that were dropped, and its length varies the timing.
RunPlan PlanShrinker::varied(const Candidate& candidate) const {
  const auto attempt = static_cast<std::int64_t>(candidate.rate.tries);
  RunPlan plan = candidate.plan;
  if (!setting_.is_deterministic) return plan;
  if (attempt % 3 != 0 && plan.is_in_rounds() && !candidate.episodes.empty()) {
    Episodes episodes = candidate.episodes;
    const FaultRecord& first = *best().applied(episodes.front().faults.front().id);
    const Episode lead_in =
        electing(first.leader, first.group, setting_.election * (9 + attempt) / 3);
    if (is_lead_in(episodes.front())) {
      episodes.front() = electing(first.target, first.group, lead_in.length);
      return with_episodes(plan, episodes);
    }
    episodes.insert(episodes.begin(), lead_in);
    if (!first.leader.empty() && size_of(plan) + 1 < size_of(best().plan))
      return with_episodes(plan, episodes);
  }
  plan.seed += candidate.rate.tries;
  return plan;
}

std::optional<Proposal> PlanShrinker::next() {
  // A pass says more in the lab, where a bug that is found at all is seldom rare.
  const auto priority = [&](const std::pair<const std::size_t, Candidate>& entry) {
    const Candidate& it = entry.second;
    if (it.rate.tries - it.rate.hits >= it.most_misses + (it.rate.hits > 0 ? 1 : 0)) return 0.0;
    const auto misses = static_cast<double>(it.rate.tries - it.rate.hits);
    return setting_.is_deterministic
               ? it.worth / (misses + 1)
               : it.worth * std::pow(3, 2 * static_cast<double>(it.rate.hits) - misses);
  };
  const auto likeliest = std::ranges::max_element(candidates_, {}, priority);
  if (likeliest == candidates_.end() || priority(*likeliest) == 0) return std::nullopt;
  Proposal proposal{varied(likeliest->second), likeliest->first};
  proposal.plan.fails_fast = fails_fast_;
  ++likeliest->second.rate.tries;
  return proposal;
}

void PlanShrinker::see(std::size_t number, const Trial& trial) {
  // Another violation may have ended the run before the wanted one could show.
  if (trial.outcome == Trial::Outcome::other && (accepted_.empty() || !setting_.is_deterministic))
    fails_fast_ = false;
  const bool is_hit =
      setting_.is_deterministic ? trial.outcome == Trial::Outcome::same : trial.is_hit();
  Rate rate;
  if (const auto found = candidates_.find(number); found != candidates_.end()) {
    Candidate& candidate = found->second;
    if (trial.outcome == Trial::Outcome::impossible) candidate.most_misses /= 4;
    if (!is_hit || ++candidate.rate.hits < candidate.needed_hits) return;
    if (!candidate.outline.empty()) rate = candidate.rate;  // A prefix says nothing of a rate.
  } else if (!is_hit || size_of(trial.failure.plan) >= size_of(best().plan)) {
    return;  // It was proposed for an earlier best plan.
  }
  accepted_.push_back({trial.failure, rate});
  list_candidates();
}

}  // namespace clew
