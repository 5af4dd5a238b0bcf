#include "harness/campaigns/certify/campaign_gaps.h"

#include <algorithm>
#include <set>
#include <utility>

#include "harness/campaigns/certify/scenario_evidence.h"
#include "harness/fault_effects.h"
#include "harness/nemesis.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "nemesis/networks.h"
#include "nemesis/schedule/plan.h"
#include "reports/results/tolerated.h"
#include "reports/wording.h"

namespace clew {
namespace {

using EvidenceRuns = std::vector<const RunSummary*>;

// Of a dossier of the first edition: only what all runs word alike.
std::vector<Untested> gaps_of_every_run(const EvidenceRuns& runs) {
  std::vector<Untested> gaps = runs.empty() ? std::vector<Untested>{} : runs.front()->untested;
  for (const RunSummary* run : runs)
    std::erase_if(gaps, [&](const Untested& gap) {
      return std::ranges::count(run->untested, gap.what, &Untested::what) == 0;
    });
  return gaps;
}

// A gap for each of `names` that no run has covered. Returns how many are covered.
std::uint64_t add_uncovered(Dossier& dossier, const std::string& topic,
                            const std::vector<std::string>& names, const EvidenceRuns& runs,
                            const auto& covers) {
  std::uint64_t covered = 0;
  for (const std::string& name : names) {
    if (std::ranges::any_of(runs, [&](const RunSummary* run) { return covers(*run, name); })) {
      ++covered;
    } else {
      dossier.untested.push_back(named_gap(topic, name, "covered by no run"));
    }
  }
  return covered;
}

void add_scenario_gaps(Dossier& dossier, const std::vector<ScenarioEvidence>& all) {
  DossierShare share{.what = "scenarios", .of = all.size()};
  for (const ScenarioEvidence& it : all) {
    if (it.rounds.completed > 0) {
      ++share.count;
      continue;
    }
    const char* why = it.rounds.played > 0 ? "some step was never applied"
                      : it.is_spared       ? "the system restarts too slowly"
                                           : "covered by no run";
    dossier.untested.push_back(named_gap("scenario", it.scenario.name, why));
  }
  if (!all.empty()) dossier.shares.push_back(share);
}

void add_network_shares(Dossier& dossier, const std::vector<int>& sizes, const EvidenceRuns& runs) {
  decltype(ClaimEvidence::networks) served;
  for (const RunSummary* run : runs)
    served.insert(run->evidence.networks.begin(), run->evidence.networks.end());
  for (const int size : sizes) {
    const auto nodes = static_cast<std::size_t>(size);
    if (nodes < fewest_networked || nodes > most_networked) continue;
    dossier.shares.push_back({"partial networks of " + grouped(nodes) + " nodes with a majority",
                              static_cast<std::uint64_t>(std::ranges::count_if(
                                  served, [&](const auto& it) { return it.first == nodes; })),
                              static_cast<std::uint64_t>(std::ranges::count(
                                  partial_networks(nodes), true, &PartialNetwork::has_majority))});
  }
}

void add_situation_gaps(Dossier& dossier) {
  DossierShare share{.what = "situations", .of = dossier.situations.size()};
  for (const Reached& each : dossier.situations) {
    if (each.count > 0) ++share.count;
    if (each.count == 0)
      dossier.untested.push_back(named_gap("situation", each.name, "not seen in any run"));
  }
  if (share.of > 0) dossier.shares.push_back(share);
  // A run without such a check does not list its situation at all.
  for (const auto& [situation, what] :
       {std::pair{"crash-state", "crash states"}, std::pair{"checked-election", "Raft messages"}})
    if (std::ranges::count(dossier.situations, situation, &Reached::name) == 0)
      dossier.untested.push_back({what, "no run that counts has checked them"});
}

std::string without_digits(std::string text) {
  std::erase_if(text, [](char c) { return c >= '0' && c <= '9'; });
  return text;
}

// What the runs themselves report. That another run does not report the same shows nothing: it may
// not have looked.
void add_gaps_of_runs(Dossier& dossier, const EvidenceRuns& runs) {
  const bool had_all_operations = std::ranges::any_of(runs, [](const RunSummary* run) {
    return run->workload == "register" &&
           std::ranges::count(run->untested, gap_code::operations, &Untested::code) == 0;
  });
  struct Alike {
    Untested first{};
    std::set<const RunSummary*> runs{};
    bool varies = false;
  };
  std::vector<Alike> all;
  for (const RunSummary* run : runs)
    for (const Untested& gap : run->untested) {
      // The campaign counts what has a code itself.
      if (gap.code == gap_code::operations ? had_all_operations : !gap.code.empty()) continue;
      auto alike = std::ranges::find_if(all, [&](const Alike& it) {
        return without_digits(it.first.what) == without_digits(gap.what);
      });
      if (alike == all.end()) alike = all.insert(alike, {gap});
      alike->runs.insert(run);
      alike->varies = alike->varies || alike->first != gap;
    }
  for (Alike& it : all) {
    if (std::ranges::count(dossier.untested, it.first.what, &Untested::what) > 0) continue;
    if (it.varies || it.runs.size() < runs.size())
      it.first.why += std::string(it.varies ? " (this or the like in " : " (in ") +
                      grouped(it.runs.size()) + " of " + counted(runs.size(), "run") + ")";
    dossier.untested.push_back(it.first);
  }
}

}  // namespace

void list_faults(CampaignSubject& subject, const System& system) {
  std::vector<std::string> unsupported;
  for (const auto& [name, entry] : FaultRegistry::instance().entries()) {
    const FaultRecord plan{.fault = std::string(name)};
    const FaultEffects effects = effects_of(plan);
    if (effects.clients_only || effects.observes_only || effects.partial_network ||
        (effects.upgrades && subject.upgrades == 0))
      continue;
    const auto fault = make_fault(plan);
    std::vector<std::string> kinds = fault->kinds();
    if (kinds.empty()) kinds.emplace_back();
    for (const std::string& kind : kinds)
      (fault->why_not(system, kind).empty() ? subject.faults : unsupported)
          .push_back(plan.fault + (kind.empty() ? "" : ":" + kind));
  }
  if (!unsupported.empty())
    subject.left_out.push_back(
        {"the faults " + join(unsupported, ", "), "the system does not support them"});
}

void list_recipes(CampaignSubject& subject, const std::vector<Recipe>& recipes) {
  for (const Recipe& recipe : recipes) {
    // Workloads and scenarios have shares of their own.
    if (!is_control(recipe.name) && !recipe.name.starts_with("workload-") &&
        !recipe.name.starts_with("scenario"))
      subject.recipes.push_back(recipe.name);
    if (!contains(recipe.supplies, evidence_name::networks)) continue;
    const std::set<int> sizes(recipe.sizes.begin(), recipe.sizes.end());
    subject.network_sizes.assign(sizes.rbegin(), sizes.rend());
  }
}

void add_gaps(Dossier& dossier, std::span<const CampaignShard> shards) {
  EvidenceRuns runs;
  for (const CampaignShard& shard : shards)
    for (const RunSummary& run : shard.runs)
      if (run.is_evidence) runs.push_back(&run);
  for (const RunSummary* run : runs) merge_tolerated(dossier.tolerated, run->tolerated);
  if (dossier.edition == first_dossier_edition) dossier.untested = gaps_of_every_run(runs);
  for (const CampaignShard& shard : shards)
    for (const Untested& gap : shard.journal.subject.left_out)
      if (std::ranges::count(dossier.untested, gap) == 0) dossier.untested.push_back(gap);
  if (dossier.edition == first_dossier_edition) return;

  const CampaignSubject& subject = shards.front().journal.subject;
  const auto add = [&](const char* topic, const char* plural, const std::vector<std::string>& names,
                       const auto& covers) {
    dossier.shares.push_back(
        {plural, add_uncovered(dossier, topic, names, runs, covers), names.size()});
  };
  add("fault", "kinds of fault", subject.faults,
      [](const RunSummary& run, const std::string& name) {
        return run.fault_kinds.contains(name);
      });
  add_scenario_gaps(dossier, scenario_evidence(shards));
  add("workload", "workloads", subject.workloads,
      [](const RunSummary& run, const std::string& name) { return run.workload == name; });
  add("recipe", "recipes", subject.recipes,
      [](const RunSummary& run, const std::string& name) { return run.row.recipe == name; });
  add_situation_gaps(dossier);
  add_network_shares(dossier, subject.network_sizes, runs);
  add_gaps_of_runs(dossier, runs);
}

}  // namespace clew
