#include "harness/campaigns/certify/planner.h"

#include <algorithm>
#include <optional>
#include <set>

#include "harness/campaigns/certify/claims.h"
#include "harness/campaigns/certify/scenario_evidence.h"
#include "harness/rng.h"
#include "harness/util/exit_codes.h"
#include "harness/util/nearest.h"
#include "nemesis/exam/exam_plan.h"

namespace clew {
namespace {

constexpr std::size_t most_tries = 4, most_aimed_tries = 2, most_bug_tries = 3;
constexpr Nanos least_overhead = std::chrono::seconds(3), most_overhead = std::chrono::seconds(90);
constexpr Nanos least_minimizing = std::chrono::minutes(1),
                most_minimizing = std::chrono::minutes(5);
// Until the shard has measured its own.
constexpr Nanos usual_round = std::chrono::seconds(2), usual_overhead = std::chrono::seconds(10);
constexpr Nanos calibration_time = std::chrono::seconds(6);

class CampaignPlanner {
 public:
  CampaignPlanner(std::span<const Recipe> recipes, const CampaignShard& shard, Nanos left)
      : recipes_(recipes), shard_(shard), left_(left) {
    for (const JournalRun& run : shard.journal.runs)
      if (run.exit_code == 0 && run.load < shortest_full_exam)
        overhead_ = std::clamp(run.took - run.load, overhead_, most_overhead);
  }

  CampaignStep next() const {
    for (const auto choose : {&CampaignPlanner::control, &CampaignPlanner::published_bug,
                              &CampaignPlanner::repetition, &CampaignPlanner::missing_evidence,
                              &CampaignPlanner::minimizing, &CampaignPlanner::search})
      if (std::optional<CampaignStep> step = (this->*choose)()) return *std::move(step);
    return {};
  }

  // Generous, as a second estimate would cost the user a second wait.
  Nanos time_still_needed() const {
    const Nanos overhead = std::max(overhead_, usual_overhead);
    std::set<const Recipe*> wanted;
    for (const auto& [recipe, why] : lacks()) wanted.insert(recipe);
    for (std::size_t i = 0; i < shard_.runs.size(); ++i)
      if (const Recipe* recipe = to_repeat(i)) wanted.insert(recipe);
    Nanos time{};
    for (const Recipe& recipe : recipes_) {
      if (recipe.name == scenarios_recipe && wanted.contains(&recipe)) {
        const Nanos load = time_for(missing_scenarios(shard_).size()) * 3 / 2;
        time += load + recipe.shortest + (load / recipe.longest + 2) * overhead;
      } else if (recipe.name == default_recipe && wanted.contains(&recipe)) {
        time += std::max(recipe.longest + overhead, time_with_overtime(recipe)) *
                static_cast<std::int64_t>(experiment_runs_in_dossier);
      } else if (wanted.contains(&recipe)) {
        time += recipe.longest + recipe.shortest + 2 * overhead;
      } else if ((is_control(recipe.name) && tries(recipe) == 0) || is_open_bug(recipe)) {
        time += recipe.longest + overhead;
      }
    }
    return time;
  }

 private:
  std::size_t count_runs(const auto& fits) const {
    return static_cast<std::size_t>(
        std::ranges::count_if(shard_.runs, [&](const RunSummary& run) { return fits(run.row); }));
  }
  std::size_t tries(const Recipe& recipe) const {
    return count_runs([&](const DossierRun& run) { return run.recipe == recipe.name; });
  }

  // What a run of the full length may take, going by the earlier ones. One that the end of the
  // budget stops has no verdict, which keeps every claim from being held.
  Nanos time_with_overtime(const Recipe& recipe) const {
    Nanos longest{};
    for (const JournalRun& run : shard_.journal.runs)
      if (run.recipe == recipe.name && run.load >= shortest_full_exam)
        longest = std::max(longest, run.took);
    return longest * 5 / 4;
  }

  // Nothing if it does not fit into the time that is left.
  std::optional<CampaignStep> step_of(const Recipe& recipe, const std::string& why) const {
    std::vector<std::string> scenarios;
    if (recipe.name == scenarios_recipe) scenarios = scenarios_to_run(shard_);
    const Nanos wanted =
        std::clamp(scenarios.empty() ? shard_.journal.budget / 12 : time_for(scenarios.size()),
                   recipe.shortest, recipe.longest);
    Nanos load = std::chrono::floor<std::chrono::seconds>(std::min(wanted, left_ - overhead_));
    if (left_ < time_with_overtime(recipe))
      load = std::min(load, shortest_full_exam - std::chrono::seconds(1));
    if (load < recipe.shortest) return std::nullopt;
    const std::size_t turn = tries(recipe) + static_cast<std::size_t>(shard_.journal.shard - 1);
    return CampaignStep{.recipe = &recipe,
                        .nodes = recipe.sizes[turn % recipe.sizes.size()],
                        .time = load,
                        .why = why,
                        .scenarios = std::move(scenarios)};
  }

  // At the pace of the last run of scenarios.
  Nanos time_for(std::size_t scenarios) const {
    Nanos round = usual_round;
    for (const RunSummary& run : shard_.runs) {
      int played = 0;
      for (const CampaignScenario& each : shard_.journal.subject.scenarios)
        if (const auto it = run.scenarios.find(each.name); it != run.scenarios.end())
          played += it->second.played;
      if (run.row.recipe == scenarios_recipe && played > 0) round = run.row.load / played;
    }
    return calibration_time + round * static_cast<std::int64_t>(scenarios);
  }

  std::optional<CampaignStep> control() const {
    for (const Recipe& recipe : recipes_)
      if (is_control(recipe.name) && tries(recipe) == 0)
        if (auto step = step_of(recipe, "must fail")) return step;
    return std::nullopt;
  }

  // Most are races, which a run can miss.
  bool is_open_bug(const Recipe& recipe) const {
    const auto has_verdict = [&](const DossierRun& run) {
      return run.recipe == recipe.name && run.status != RunStatus::no_verdict;
    };
    return !recipe.bug.empty() && count_runs(has_verdict) < most_bug_tries &&
           failures(recipe) < most_tries &&
           std::ranges::none_of(shard_.runs, [&](const RunSummary& run) {
             return run.row.recipe == recipe.name && !run.known.empty();
           });
  }

  // Each once before any twice, the shortest first.
  std::optional<CampaignStep> published_bug() const {
    const auto turn = [&](const Recipe& recipe) {
      return std::pair(tries(recipe), recipe.longest);
    };
    std::optional<CampaignStep> best;
    for (const Recipe& recipe : recipes_)
      if (is_open_bug(recipe) && (!best || turn(recipe) < turn(*best->recipe)))
        if (auto step = step_of(recipe, "a published bug of this version")) best = step;
    return best;
  }

  // Null unless the run at `index` had no verdict and gets another try.
  const Recipe* to_repeat(std::size_t index) const {
    if (!awaits_repetition(shard_, index)) return nullptr;
    const auto recipe = std::ranges::find(recipes_, shard_.runs[index].row.recipe, &Recipe::name);
    return recipe == recipes_.end() || !recipe->bug.empty() || failures(*recipe) >= most_tries
               ? nullptr
               : &*recipe;
  }

  std::optional<CampaignStep> repetition() const {
    for (std::size_t i = 0; i < shard_.runs.size(); ++i) {
      const Recipe* recipe = to_repeat(i);
      if (recipe == nullptr) continue;
      const DossierRun& failed = shard_.runs[i].row;
      if (auto step = step_of(*recipe, "repeats run " + failed.id + ", which had no verdict")) {
        step->nodes = failed.nodes;
        return step;
      }
    }
    return std::nullopt;
  }

  // Since it last had a verdict. Runs that were interrupted or lost are not the recipe's fault.
  std::size_t failures(const Recipe& recipe) const {
    std::size_t count = 0;
    for (std::size_t i = 0; i < shard_.runs.size(); ++i) {
      const JournalRun& run = shard_.journal.runs[i];
      if (run.recipe == recipe.name && awaits_repetition(shard_, i) &&
          !is_interrupt(run.exit_code) && run.took > Nanos{0})
        ++count;
    }
    return count;
  }

  // A slow system needs many runs for its scenarios, so only those without progress count.
  bool is_exhausted(const Recipe& recipe) const {
    if (recipe.name != scenarios_recipe) return tries(recipe) >= most_tries;
    return fruitless_scenario_runs(shard_) >= most_tries || failures(recipe) >= most_tries ||
           scenarios_to_run(shard_).empty();
  }

  // The recipes that may supply what a claim lacks, each with the reason. A claim that only
  // published bugs violate still needs its evidence: the user may waive them.
  std::vector<std::pair<const Recipe*, std::string>> lacks() const {
    std::vector<std::pair<const Recipe*, std::string>> found;
    for (const DossierClaim& claim : assess_claims({&shard_, 1})) {
      const auto breaks_it = [&](const RunSummary& run) {
        return run.violated.contains(claim.name) && !run.known.contains(claim.name);
      };
      if (claim.status == ClaimStatus::not_applicable ||
          std::ranges::any_of(shard_.runs, breaks_it))
        continue;
      for (const ClaimCount& count : claim.counts)
        for (const Recipe& recipe : recipes_)
          if (count.count < count.needed && contains(recipe.supplies, count.name) &&
              !is_exhausted(recipe))
            found.emplace_back(&recipe, claim.name + " lacks " + count.name);
    }
    return found;
  }

  std::optional<CampaignStep> missing_evidence() const {
    std::optional<CampaignStep> best;
    for (const auto& [recipe, why] : lacks())
      if (!best || tries(*recipe) < tries(*best->recipe))
        if (auto step = step_of(*recipe, why)) best = step;
    return best;
  }

  std::optional<CampaignStep> minimizing() const {
    const Nanos time = std::min(left_ / 2, most_minimizing);
    if (time < least_minimizing) return std::nullopt;
    for (const DossierFailure& failure : group_failures({&shard_, 1}))
      for (const JournalRun& run : shard_.journal.runs)
        if (failure.minimized.empty() && failure.known_upstream.empty() &&
            shard_.journal.run_id(run.number) == failure.runs.front())
          return CampaignStep{.minimize = run.number, .time = time, .why = "a new failure"};
    return std::nullopt;
  }

  // One of its situations that no valid run has reached, once a default run has tried.
  std::string unreached_aim(const Recipe& recipe) const {
    const auto tried = [](const DossierRun& run) { return run.recipe == default_recipe; };
    if (tries(recipe) >= most_aimed_tries || count_runs(tried) == 0) return {};
    for (const std::string& aim : recipe.aims)
      if (std::ranges::none_of(shard_.runs, [&](const RunSummary& run) {
            const auto it = run.situations.find(aim);
            return it != run.situations.end() && it->second > 0;
          }))
        return aim;
    return {};
  }

  // The recipe that would be furthest below its share of the time.
  std::optional<CampaignStep> search() const {
    std::optional<CampaignStep> best;
    double least = 0;
    for (const Recipe& recipe : recipes_) {
      const std::string aim = unreached_aim(recipe);
      if (recipe.weight == 0 || failures(recipe) >= most_tries ||
          (!recipe.aims.empty() && aim.empty()))
        continue;
      auto step = step_of(recipe, aim.empty() ? "search" : "no run has reached " + aim);
      if (!step) continue;
      // A recipe that has not run yet waits for a few default runs, not for its full share.
      Nanos spent = tries(recipe) == 0 ? recipe.longest / 4 : recipe.longest;
      for (const JournalRun& run : shard_.journal.runs)
        if (run.recipe == recipe.name) spent += std::max(run.load, run.took);
      // So that shards do not all begin with the same recipes.
      const double bias =
          1 + Rng::stream(shard_.journal.seed, shard_.journal.folder() + recipe.name).unit() / 2;
      const double share = static_cast<double>(spent.count()) * bias / recipe.weight;
      if (best && share >= least) continue;
      best = std::move(step);
      least = share;
    }
    return best;
  }

  std::span<const Recipe> recipes_;
  const CampaignShard& shard_;
  Nanos left_;
  Nanos overhead_ = least_overhead;  // The most that a short, valid run took beyond its load.
};

}  // namespace

CampaignStep plan_step(std::span<const Recipe> recipes, const CampaignShard& shard, Nanos left) {
  return CampaignPlanner(recipes, shard, left).next();
}

Nanos budget_needed(std::span<const Recipe> recipes, const CampaignShard& shard) {
  const Nanos more = CampaignPlanner(recipes, shard, {}).time_still_needed();
  return more == Nanos{0} ? more
                          : std::chrono::ceil<std::chrono::minutes>(shard.journal.spent + more);
}

}  // namespace clew
