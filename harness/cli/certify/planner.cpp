#include "harness/cli/certify/planner.h"

#include <algorithm>
#include <optional>

#include "harness/cli/certify/claims.h"
#include "harness/rng.h"

namespace clew {
namespace {

constexpr std::size_t most_tries = 4, most_aimed_tries = 2;
constexpr Nanos least_overhead = std::chrono::seconds(3), most_overhead = std::chrono::seconds(90);
constexpr Nanos least_minimizing = std::chrono::minutes(1),
                most_minimizing = std::chrono::minutes(5);

class CampaignPlanner {
 public:
  CampaignPlanner(std::span<const Recipe> recipes, const CampaignShard& shard, Nanos left)
      : recipes_(recipes), shard_(shard), left_(left) {
    for (const JournalRun& run : shard.journal.runs)
      if (run.exit_code == 0) overhead_ = std::clamp(run.took - run.load, overhead_, most_overhead);
  }

  CampaignStep next() const {
    for (const auto choose : {&CampaignPlanner::control, &CampaignPlanner::repetition,
                              &CampaignPlanner::missing_evidence, &CampaignPlanner::minimizing,
                              &CampaignPlanner::search})
      if (std::optional<CampaignStep> step = (this->*choose)()) return *std::move(step);
    return {};
  }

 private:
  std::size_t count_runs(const auto& fits) const {
    return static_cast<std::size_t>(
        std::ranges::count_if(shard_.runs, [&](const RunSummary& run) { return fits(run.row); }));
  }
  std::size_t tries(const Recipe& recipe) const {
    return count_runs([&](const DossierRun& run) { return run.recipe == recipe.name; });
  }

  // Nothing if it does not fit into the time that is left.
  std::optional<CampaignStep> step_of(const Recipe& recipe, const std::string& why) const {
    const Nanos wanted = std::clamp(shard_.journal.budget / 12, recipe.shortest, recipe.longest);
    const Nanos load =
        std::chrono::floor<std::chrono::seconds>(std::min(wanted, left_ - overhead_));
    if (load < recipe.shortest) return std::nullopt;
    const std::size_t turn = tries(recipe) + static_cast<std::size_t>(shard_.journal.shard - 1);
    return CampaignStep{.recipe = &recipe,
                        .nodes = recipe.sizes[turn % recipe.sizes.size()],
                        .time = load,
                        .why = why};
  }

  std::optional<CampaignStep> control() const {
    for (const Recipe& recipe : recipes_)
      if (is_control(recipe.name) && tries(recipe) == 0)
        if (auto step = step_of(recipe, "must fail")) return step;
    return std::nullopt;
  }

  std::optional<CampaignStep> repetition() const {
    for (std::size_t i = 0; i < shard_.runs.size(); ++i) {
      if (!awaits_repetition(shard_, i)) continue;
      const DossierRun& failed = shard_.runs[i].row;
      const auto recipe = std::ranges::find(recipes_, failed.recipe, &Recipe::name);
      if (recipe == recipes_.end() || failures(*recipe) >= most_tries) continue;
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
      if (run.recipe == recipe.name && awaits_repetition(shard_, i) && run.exit_code != 130 &&
          run.exit_code != 143 && run.took > Nanos{0})
        ++count;
    }
    return count;
  }

  std::optional<CampaignStep> missing_evidence() const {
    std::optional<CampaignStep> best;
    for (const DossierClaim& claim : assess_claims({&shard_, 1})) {
      if (claim.status != ClaimStatus::not_tested) continue;
      for (const ClaimCount& count : claim.counts)
        for (const Recipe& recipe : recipes_) {
          if (count.count >= count.needed || std::ranges::count(recipe.supplies, count.name) == 0 ||
              tries(recipe) >= most_tries || (best && tries(*best->recipe) <= tries(recipe)))
            continue;
          if (auto step = step_of(recipe, claim.name + " lacks " + count.name)) best = step;
        }
    }
    return best;
  }

  std::optional<CampaignStep> minimizing() const {
    const Nanos time = std::min(left_ / 2, most_minimizing);
    if (time < least_minimizing) return std::nullopt;
    for (const DossierFailure& failure : group_failures({&shard_, 1}))
      for (const JournalRun& run : shard_.journal.runs)
        if (failure.minimized.empty() && shard_.journal.run_id(run.number) == failure.runs.front())
          return CampaignStep{.minimize = run.number, .time = time, .why = "a new failure"};
    return std::nullopt;
  }

  // One of its situations that no valid run has reached, once a default run has tried.
  std::string unreached_aim(const Recipe& recipe) const {
    const auto tried = [](const DossierRun& run) { return run.recipe == "default"; };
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
  Nanos overhead_ = least_overhead;  // The most that a valid run has taken beyond its load.
};

}  // namespace

CampaignStep plan_step(std::span<const Recipe> recipes, const CampaignShard& shard, Nanos left) {
  return CampaignPlanner(recipes, shard, left).next();
}

}  // namespace clew
