#include "harness/campaigns/certify/experiment_evidence.h"

#include <algorithm>

#include "harness/campaigns/certify/recipes.h"
#include "harness/util/nearest.h"
#include "reports/results/exam.h"
#include "reports/wording.h"

namespace clew {
namespace {

using Status = ExperimentResult::Status;

std::vector<const RunSummary*> default_runs(std::span<const CampaignShard> shards) {
  std::vector<const RunSummary*> runs;
  for (const CampaignShard& shard : shards)
    for (const RunSummary& run : shard.runs)
      if (run.is_evidence && run.exam && run.row.recipe == default_recipe) runs.push_back(&run);
  return runs;
}

// Empty if enough runs met it.
std::string why_missed(const std::string& experiment, const std::string& claim,
                       std::span<const CampaignShard> shards) {
  std::uint64_t met = 0;
  std::string obstacle;
  for (const CampaignShard& shard : shards)
    for (const RunSummary& run : shard.runs) {
      if (!run.exam || !run.counts_for(claim)) continue;
      const auto it = std::ranges::find(run.exam->experiments, experiment, &ExperimentResult::name);
      if (it == run.exam->experiments.end()) continue;
      if (it->status == Status::met) ++met;
      if (it->status == Status::open)
        obstacle = "; in run " + run.row.id + ": " + plain(it->why, 400);
    }
  if (met >= experiment_runs_in_dossier) return {};
  return "the experiment " + experiment + " was met in " + grouped(met) + " of " +
         counted(experiment_runs_in_dossier, "run") + obstacle;
}

}  // namespace

Exam campaign_exam(std::span<const CampaignShard> shards) {
  std::optional<Exam> exam;
  for (const RunSummary* run : default_runs(shards)) merge_exam(exam, run->exam);
  return exam.value_or(Exam{});
}

std::vector<std::string> add_experiments(DossierClaim& claim, const Exam& exam,
                                         std::span<const CampaignShard> shards) {
  if (shards.front().journal.subject.edition <= fourth_dossier_edition) return {};
  if (default_runs(shards).empty()) {
    claim.counts.push_back(
        {evidence_name::default_runs, "default runs, which play the experiments", 0, 1});
    return {};
  }
  std::vector<std::string> missed;
  for (const ExperimentResult& it : exam.experiments) {
    if (it.status == Status::left_out || !contains(it.claims, claim.name)) continue;
    if (std::string why = why_missed(it.name, claim.name, shards); why.empty()) {
      claim.experiments.push_back(it.name);
    } else {
      missed.push_back(std::move(why));
    }
  }
  if (const std::size_t wanted = claim.experiments.size() + missed.size(); wanted > 0)
    claim.counts.push_back(
        {evidence_name::experiments,
         "experiments that were each met in " + counted(experiment_runs_in_dossier, "run"),
         claim.experiments.size(), wanted});
  return missed;
}

}  // namespace clew
