#include "harness/campaigns/certify/claims.h"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <utility>

#include "harness/campaigns/certify/bug_outcomes.h"
#include "harness/campaigns/certify/campaign_gaps.h"
#include "harness/campaigns/certify/earlier_editions.h"
#include "harness/campaigns/certify/experiment_evidence.h"
#include "harness/campaigns/certify/scenario_evidence.h"
#include "harness/cli/shell.h"
#include "harness/run/unclaimed.h"
#include "harness/systems/features.h"
#include "harness/util/nearest.h"
#include "reports/exploration/function_list.h"
#include "reports/exploration/sweep_report.h"
#include "reports/results/defects.h"
#include "reports/results/exam.h"
#include "reports/wording.h"

namespace clew {
namespace {

namespace name_of = evidence_name;

// What the campaign would have to be given to test a claim of the system; empty if nothing.
std::string what_is_missing(const std::string& claim, const CampaignSubject& subject) {
  if (claim == claim_name::one_leader && !subject.has_leader)
    return "clew knows of no leader in this system";
  if (claim == claim_name::membership && !subject.has_membership)
    return "clew knows no way to change the members of this system";
  if (claim == claim_name::upgrades && subject.upgrades == 0) return "only one version was given";
  if (claim == claim_name::health && !subject.has_alarms)
    return "clew knows no such messages of this system";
  if (contains(optional_claim_names(), claim) && !contains(subject.claims, claim))
    return "the system does not claim it";
  return {};
}

// Without counts yet.
DossierClaim untested_claim(const ClaimDefinition& definition) {
  DossierClaim claim{
      .name = definition.name, .statement = definition.statement, .controls = definition.controls};
  for (const NeededEvidence& it : definition.evidence)
    if (it.in_dossier > 0) claim.counts.push_back({it.name, it.what, 0, it.in_dossier});
  return claim;
}

// The first attempt with a verdict decides, so a control cannot be repeated until it is red.
DossierControl control_in(const CampaignShard& shard, const std::string& name) {
  DossierControl control{
      .name = name,
      .what = name == control_name::lying_fsync
                  ? "Every disk acknowledges fsync without writing, then all nodes lose power. "
                    "Acknowledged writes must be reported as lost."
                  : "clew replaces the response to a read by an older one. That read must be part "
                    "of a counterexample.",
      .shard = std::to_string(shard.journal.shard) + "/" + std::to_string(shard.journal.shards),
      .outcome = "did not run"};
  for (const Untested& gap : shard.journal.subject.left_out)
    if (gap.what == name) control.outcome = "could not run: " + gap.why;
  for (const RunSummary& run : shard.runs) {
    if (run.row.recipe != name) continue;
    const bool decided = run.row.status != RunStatus::no_verdict;
    control.run = run.row.id;
    control.red = run.row.status == RunStatus::control_red;
    control.outcome = (decided ? "" : "could not run: ") + run.row.detail;
    if (decided) break;
  }
  return control;
}

void add_counts(DossierClaim& claim, std::span<const CampaignShard> shards,
                std::vector<ScenarioEvidence> attacks) {
  std::erase_if(attacks, [&](const ScenarioEvidence& it) {
    return it.is_spared || !contains(it.scenario.claims, claim.name);
  });
  if (!attacks.empty())
    claim.counts.insert(
        claim.counts.begin(),
        {name_of::scenarios, "scenarios that attack it",
         static_cast<std::uint64_t>(std::ranges::count_if(attacks, &ScenarioEvidence::suffices)),
         attacks.size()});
  decltype(ClaimEvidence::networks) networks;
  for (const CampaignShard& shard : shards)
    for (const RunSummary& run : shard.runs) {
      if (!run.counts_for(claim.name)) continue;
      bool counted_in = std::ranges::any_of(attacks, [&](const ScenarioEvidence& it) {
        return run.scenarios.contains(it.scenario.name);
      });
      if (run.exam && !experiments_of(*run.exam, claim.name, ExperimentResult::Status::met).empty())
        counted_in = true;
      for (ClaimCount& count : claim.counts) {
        if (count.name == name_of::networks) {
          networks.insert(run.evidence.networks.begin(), run.evidence.networks.end());
          count.count = networks.size();
          counted_in = counted_in || !run.evidence.networks.empty();
        } else {
          count.count += run.evidence[count.name];
          counted_in = counted_in || run.evidence[count.name] > 0;
        }
      }
      if (counted_in) claim.evidence.push_back(run.row.id);
    }
}

// All that keeps a claim without a violation from being held.
std::vector<std::string> obstacles(const DossierClaim& claim,
                                   std::span<const CampaignShard> shards) {
  std::vector<std::string> reasons;
  // A race that did not show is still there.
  for (const CampaignBug& bug : shards.front().journal.subject.bugs)
    if (const DossierBug it = bug_outcome(bug, shards);
        bug.certain && contains(bug.claims, claim.name) && !it.reproduced && !it.waived)
      reasons.push_back("this version has the published bug " + bug.name + ", which " + it.outcome);
  for (const CampaignShard& shard : shards) {
    for (const std::string& name : claim.controls)
      if (const DossierControl control = control_in(shard, name); !control.red)
        reasons.push_back(name + (shard.journal.shards > 1 ? " of shard " + control.shard : "") +
                          ": " + control.outcome);
    for (std::size_t i = 0; i < shard.runs.size(); ++i) {
      const RunSummary& run = shard.runs[i];
      for (const auto& [name, why] : run.doubts)
        if (name == claim.name || name == claim_name::every)
          reasons.push_back("run " + run.row.id + " " + why);
      if (!is_control(run.row.recipe) && shard.journal.subject.bug_of(run.row.recipe) == nullptr &&
          awaits_repetition(shard, i))
        reasons.push_back("run " + run.row.id +
                          " has no verdict, and no repetition has one: " + run.row.detail);
    }
    for (const std::string& stray : shard.strays)
      reasons.push_back(stray + " is a run that the journal does not have");
  }
  for (const ClaimCount& count : claim.counts)
    if (count.count < count.needed && count.name != name_of::experiments)
      reasons.push_back("too little evidence: " + grouped(count.count) + " of " +
                        grouped(count.needed) + " " + count.what);
  return reasons;
}

// Returns why the campaign is incomplete, a sentence for each shard.
std::vector<std::string> list_shards(Dossier& dossier, std::span<const CampaignShard> shards) {
  std::vector<std::string> gaps;
  const int count = shards.front().journal.shards;
  for (int number = 1; number <= count; ++number) {
    const std::string name = std::to_string(number) + "/" + std::to_string(count);
    DossierShard row{.name = name, .state = "missing"};
    for (const CampaignShard& shard : shards)
      if (const CampaignJournal& it = shard.journal; it.shard == number)
        row = {name,    it.finished ? "finished" : "unfinished", it.started, it.machine, it.budget,
               it.spent};
    if (row.state != "finished")
      gaps.push_back((count > 1 ? "shard " + name : "the campaign") + " is " + row.state +
                     "; repeat its command with --batch " + dossier.batch +
                     (count > 1 ? " --shard " + name : ""));
    dossier.shards.push_back(std::move(row));
  }
  return gaps;
}

void add_coverage(Dossier& dossier, std::span<const CampaignShard> shards) {
  std::map<std::string, std::uint64_t> situations, faults;
  for (const CampaignShard& shard : shards)
    for (const RunSummary& run : shard.runs) {
      if (!run.is_evidence) continue;
      for (const auto& [name, count] : run.situations) situations[name] += count;
      for (const auto& [name, count] : run.faults) faults[name] += count;
    }
  for (const auto& [name, count] : situations) dossier.situations.push_back({name, "", count});
  for (const auto& [name, count] : faults) dossier.faults.push_back({name, "", count});
  add_gaps(dossier, shards);
}

// All that were given, and the known issues of the system that waive something.
void add_waivers(Dossier& dossier, std::span<const CampaignShard> shards) {
  std::map<Waiver, std::vector<std::string>> runs;
  for (const CampaignShard& shard : shards) {
    for (const Waiver& waiver : shard.journal.waivers) runs.try_emplace(waiver);
    for (const RunSummary& run : shard.runs)
      for (const Waiver& waiver : run.waivers) runs[waiver].push_back(run.row.id);
  }
  for (auto& [waiver, ids] : runs) dossier.waivers.push_back({waiver, std::move(ids)});
}

// The reasons: the first new violation, the first waived one, and each published bug.
void add_violations(DossierClaim& claim, std::span<const CampaignShard> shards) {
  std::string first_new, first_waived;
  for (const CampaignShard& shard : shards)
    for (const RunSummary& run : shard.runs) {
      const bool counts = run.violated.contains(claim.name);
      if (!counts && !run.waived.contains(claim.name)) continue;
      claim.violations.push_back(run.row.id);
      if (counts) claim.status = ClaimStatus::violated;
      const std::string mark = counts ? "" : "waived: ";
      if (!run.known.contains(claim.name)) {
        std::string& first = counts ? first_new : first_waived;
        if (first.empty()) first = mark + "run " + run.row.id + ": " + run.row.detail;
      } else if (const CampaignBug& bug = *shard.journal.subject.bug_of(run.row.recipe);
                 !contains(claim.known_upstream, bug.name)) {
        claim.known_upstream.push_back(bug.name);
        claim.reasons.push_back(mark + "the known bug " + bug.name + ": " + bug.title);
      }
    }
  if (!first_new.empty()) claim.reasons.insert(claim.reasons.begin(), first_new);
  if (!first_waived.empty()) claim.reasons.push_back(first_waived);
}

DossierClaim assess_claim(const ClaimDefinition& definition, std::span<const CampaignShard> shards,
                          const std::vector<ScenarioEvidence>& scenarios, const Exam& exam) {
  DossierClaim claim = untested_claim(definition);
  add_counts(claim, shards, scenarios);
  const std::vector<std::string> missed = add_experiments(claim, exam, shards);
  add_violations(claim, shards);
  if (claim.status == ClaimStatus::violated) return claim;
  claim.status = claim.violations.empty() ? ClaimStatus::held : ClaimStatus::waived;
  const CampaignSubject& subject = shards.front().journal.subject;
  std::string excuse = unclaimed(subject.lacks, subject.not_durable)[claim.name];
  if (excuse.empty()) excuse = what_is_missing(claim.name, subject);
  if (excuse.empty()) {
    std::vector<std::string> open = obstacles(claim, shards);
    open.insert(open.end(), missed.begin(), missed.end());
    if (!open.empty()) claim.status = ClaimStatus::not_tested;
    claim.reasons.insert(claim.reasons.begin(), open.begin(), open.end());
  } else if (claim.violations.empty()) {
    claim.status = ClaimStatus::not_applicable;
    claim.reasons = {excuse};
  }
  return claim;
}

bool is_waived_by_name(const DossierClaim& claim, const CampaignJournal& journal) {
  return std::ranges::count(journal.waivers, claim.name, &Waiver::what) > 0;
}

// The system's file lacks the part that the claim needs.
void mark_undescribed(DossierClaim& claim, const ClaimDefinition& definition,
                      const CampaignJournal& journal) {
  if (is_waived_by_name(claim, journal)) {
    claim.status = ClaimStatus::waived;
    claim.reasons.front().insert(0, "not tested, and waived: ");
  } else {
    claim.status = ClaimStatus::not_tested;
    claim.reasons.front() +=
        "; a TOML file needs " + definition.key + ", or give --waive " + claim.name + "=REASON";
  }
}

// The machine or the system's file may rule out some of its experiments.
void mark_left_out(DossierClaim& claim, const Exam& exam, const CampaignJournal& journal) {
  const std::string why =
      why_left_out(experiments_of(exam, claim.name, ExperimentResult::Status::left_out));
  if (why.empty()) return;
  if (is_waived_by_name(claim, journal)) {
    if (claim.status == ClaimStatus::held) claim.status = ClaimStatus::waived;
    claim.reasons.push_back("waived: " + why);
  } else {
    claim.status = ClaimStatus::not_tested;
    claim.reasons.push_back(why + "; to accept that, give --waive " + claim.name + "=REASON");
  }
}

void add_new(std::vector<std::string>& list, const auto& more) {
  for (const std::string& item : more)
    if (std::ranges::count(list, item) == 0) list.push_back(item);
}

bool is_among(const RuledFinding& finding, const std::vector<RuledFinding>& defect) {
  return std::ranges::any_of(defect, std::bind_front(may_be_one_defect, finding));
}

void add_failed_run(DossierFailure& group, const CampaignShard& shard, std::size_t index,
                    bool with_command) {
  const RunSummary& run = shard.runs[index];
  const JournalRun& entry = shard.journal.runs[index];
  add_new(group.runs, std::array{run.row.id});
  if (with_command && group.run_folder.empty() && !run.row.folder.empty()) {
    group.run_folder = run.row.folder;
    group.repeat = shell_command({"clew", "replay", run.row.folder});
  }
  if (entry.minimized.empty() || !group.schedule.empty()) return;
  group.minimized = entry.minimized;
  if (run.has_minimized_schedule)
    group.schedule = shard.journal.folder() + "/" + entry.minimized_schedule();
}

}  // namespace

std::vector<DossierClaim> assess_claims(std::span<const CampaignShard> shards) {
  const std::vector<ScenarioEvidence> scenarios = scenario_evidence(shards);
  const Exam exam = campaign_exam(shards);
  std::vector<DossierClaim> claims;
  for (const ClaimDefinition& definition :
       claims_of_edition(shards.front().journal.subject.edition))
    claims.push_back(assess_claim(definition, shards, scenarios, exam));
  return claims;
}

void mark_untestable_claims(std::vector<DossierClaim>& claims,
                            std::span<const CampaignShard> shards) {
  const CampaignJournal& journal = shards.front().journal;
  if (journal.subject.edition <= second_dossier_edition) return;
  const Exam exam = campaign_exam(shards);
  for (DossierClaim& claim : claims) {
    const ClaimDefinition& definition = *claim_definition(claim.name);
    if (claim.status == ClaimStatus::violated ||
        unclaimed(journal.subject.lacks, journal.subject.not_durable).contains(claim.name))
      continue;
    if (what_is_missing(claim.name, journal.subject).empty()) {
      mark_left_out(claim, exam, journal);
    } else if (claim.status == ClaimStatus::not_applicable && !definition.key.empty()) {
      mark_undescribed(claim, definition, journal);
    }
  }
}

std::vector<DossierFailure> group_failures(std::span<const CampaignShard> shards) {
  const bool by_defect = shards.front().journal.subject.edition > fourth_dossier_edition;
  std::vector<DossierFailure> groups;
  std::vector<std::vector<RuledFinding>> findings;  // Of the first run of each.
  for (const CampaignShard& shard : shards)
    for (std::size_t i = 0; i < shard.runs.size(); ++i) {
      const RunSummary& run = shard.runs[i];
      if (run.row.status != RunStatus::violation) continue;
      const bool is_known = !run.known.empty() && std::ranges::includes(run.known, run.violated);
      const std::string bug = is_known ? shard.journal.subject.bug_of(run.row.recipe)->name : "";
      if (!by_defect || run.defects.empty() || is_known) {
        auto group = std::ranges::find_if(groups, [&](const DossierFailure& each) {
          return each.known_upstream == bug &&
                 std::ranges::any_of(each.anomalies, [&](const auto& name) {
                   return run.anomalies.contains(name);
                 });
        });
        if (group == groups.end())
          group = groups.insert(group, {.sentence = run.row.detail, .known_upstream = bug});
        add_new(group->anomalies, run.anomalies);
        add_new(group->claims, run.violated);
        add_failed_run(*group, shard, i, by_defect);
        findings.resize(groups.size());
        continue;
      }
      for (const std::vector<RuledFinding>& defect : run.defects) {
        const auto same = std::ranges::find_if(findings, [&](const auto& known) {
          return !known.empty() &&
                 (is_among(defect.front(), known) || is_among(known.front(), defect));
        });
        const auto place = static_cast<std::size_t>(same - findings.begin());
        if (place == groups.size()) {
          groups.push_back({.sentence = defect_sentence(defect.front())});
          findings.push_back(defect);
        }
        for (const RuledFinding& finding : defect) {
          add_new(groups[place].anomalies, std::array{finding.anomaly});
          if (run.defects.size() > 1) add_new(groups[place].claims, std::array{finding.claim});
        }
        if (run.defects.size() == 1) add_new(groups[place].claims, run.violated);
        add_failed_run(groups[place], shard, i, true);
      }
    }
  return groups;
}

Dossier make_dossier(std::span<const CampaignShard> shards) {
  const CampaignJournal& first = shards.front().journal;
  Dossier dossier{.batch = first.batch,
                  .system = first.subject.system,
                  .version = first.subject.version,
                  .options = first.subject.options,
                  .clew_version = first.subject.clew_version,
                  .seed = first.seed,
                  .files = first.subject.files,
                  .claims = assess_claims(shards),
                  .failures = group_failures(shards),
                  .edition = first.subject.edition};
  for (const CampaignBug& bug : first.subject.bugs)
    dossier.bugs.push_back(bug_outcome(bug, shards));
  add_waivers(dossier, shards);
  const std::vector<std::string> gaps = list_shards(dossier, shards);
  std::vector<std::string> controls;
  for (DossierClaim& claim : dossier.claims) {
    if (claim.status == ClaimStatus::not_applicable) continue;
    add_new(controls, claim.controls);
    if (claim.status == ClaimStatus::violated || gaps.empty()) continue;
    claim.status = ClaimStatus::not_tested;
    claim.reasons.insert(claim.reasons.begin(), gaps.begin(), gaps.end());
  }
  for (const CampaignShard& shard : shards) {
    for (const std::string& name : controls) dossier.controls.push_back(control_in(shard, name));
    if (!shard.journal.simulated.empty()) dossier.simulated.push_back(shard.journal.simulated);
    merge(dossier.code, shard.code);
    merge(dossier.sweep, shard.sweep);
    for (const RunSummary& run : shard.runs) dossier.runs.push_back(run.row);
    if (std::ranges::count(dossier.claims, ClaimStatus::not_tested, &DossierClaim::status) > 0)
      dossier.budget_needed = std::max(dossier.budget_needed, shard.journal.budget_needed);
  }
  add_coverage(dossier, shards);
  mark_untestable_claims(dossier.claims, shards);
  for (const CampaignShard& shard : shards)
    for (const HashedFile& file : shard.journal.loaded)
      if (std::ranges::count(dossier.files, file.sha256, &HashedFile::sha256) == 0)
        dossier.files.push_back(file);
  return dossier;
}

}  // namespace clew
