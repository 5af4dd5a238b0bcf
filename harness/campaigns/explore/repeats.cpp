#include "harness/campaigns/explore/repeats.h"

#include <algorithm>
#include <cmath>

#include "harness/campaigns/explore/tuning.h"
#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "harness/util/text.h"
#include "nemesis/schedule/named_rounds.h"
#include "nemesis/schedule/recovery_check.h"

namespace clew::explore {
namespace {

constexpr const char* any_run = "run";

std::set<std::string> traits_of(const std::vector<FaultRecord>& round) {
  std::set<std::string> traits{"round " + step_of(round.front()).scenario};
  for (const FaultRecord& step : round)
    if (!effects_of(step).observes_only) traits.insert({step.fault, step.fault + ":" + step.kind});
  return traits;
}

std::set<std::string> traits_of(const RunPlan& plan) {
  std::set<std::string> traits{any_run};
  for (const std::string option : {"nodes", "workload", "operations", "initial-settings"})
    if (const auto given = plan.options.find(option); given != plan.options.end())
      for (std::string& word : split_by(given->second, " "))
        traits.insert(word.append(" for --").append(option));
  return traits;
}

// A run has several rounds, and its first failure wastes the rest.
double weight_for(double share_of_news) {
  return std::max(std::pow(share_of_news, 3), tuning::least_weight);
}

}  // namespace

// The last round before the first symptom takes the blame.
void Repeats::see(const RunPlan& plan, const RunRecord& run, bool is_repeat) {
  count(traits_of(plan), is_repeat);
  if (!run.results) return;
  Nanos symptom = never;
  for (const RuledFinding& finding : run.results->findings) symptom = std::min(symptom, finding.at);
  std::vector<FaultRecord> played = run.results->faults;
  std::erase_if(played,
                [&](const FaultRecord& it) { return it.due >= symptom || is_recovery_check(it); });
  const auto rounds = named_rounds(played);
  for (const auto& round : rounds) count(traits_of(round), is_repeat && &round == &rounds.back());
}

double Repeats::weight(const std::vector<FaultRecord>& round) const {
  return round.empty() ? 1 : weight_for(1 - highest_rate(traits_of(round)));
}

double Repeats::weight(const RunPlan& plan) const {
  return weight_for((1 - highest_rate(traits_of(plan))) / (1 - highest_rate({any_run})));
}

void Repeats::count(const std::set<std::string>& traits, bool is_repeat) {
  for (const std::string& trait : traits) {
    ++counts_[trait].all;
    counts_[trait].repeats += is_repeat ? 1 : 0;
  }
}

double Repeats::highest_rate(const std::set<std::string>& traits) const {
  double highest = 0;
  for (const std::string& trait : traits)
    if (const auto it = counts_.find(trait); it != counts_.end())
      highest = std::max(highest, it->second.rate());
  return highest;
}

}  // namespace clew::explore
