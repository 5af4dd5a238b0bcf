#include "harness/cli/certify/claims.h"

#include <algorithm>
#include <map>

#include "reports/wording.h"

namespace clew {
namespace {

namespace name_of = evidence_name;

// With the least evidence that each needs, and no counts yet.
std::vector<DossierClaim> claims_to_test(const CampaignSubject& subject) {
  std::vector<DossierClaim> claims;
  const auto add = [&](const char* name, const char* statement, std::vector<ClaimCount> counts,
                       std::vector<std::string> controls, const std::string& why_not_applicable) {
    claims.push_back({.name = name,
                      .statement = statement,
                      .counts = std::move(counts),
                      .controls = std::move(controls)});
    if (why_not_applicable.empty()) return;
    claims.back().status = ClaimStatus::not_applicable;
    claims.back().reasons = {why_not_applicable};
  };
  add(claim_name::linearizability,
      "Operations are linearizable under partitions and failures of a minority.",
      {{name_of::operations, "successful operations checked in runs with such faults", 0, 1000},
       {name_of::minority_failures, "crashes or pauses of a minority", 0, 3},
       {name_of::partitions, "partitions", 0, 3}},
      {control_name::replayed_read}, "");
  add(claim_name::durability, "Acknowledged writes survive crashes and power loss.",
      {{name_of::crashes, "crashes and power losses", 0, 3},
       {name_of::blackouts, "power losses of a majority at once", 0, 2},
       {name_of::writes, "acknowledged writes in runs with such a power loss", 0, 300},
       {name_of::final_reads, "keys read back at the end of those runs", 0, 20}},
      {control_name::lying_fsync},
      subject.not_durable.empty() ? "" : "the system does not promise it: " + subject.not_durable);
  add(claim_name::progress,
      "Writes succeed with any connected majority, so with up to (n−1)/2 nodes down.",
      {{name_of::largest_minority, "periods with (n−1)/2 nodes down in which writes succeeded", 0,
        2},
       {name_of::networks, "different partial networks with a majority in which they did", 0, 3}},
      {}, "");
  add(claim_name::one_leader, "There is at most one leader in each term.",
      {{name_of::elections, "leader changes in runs whose terms were checked", 0, 3}}, {},
      subject.has_leader ? "" : "clew knows of no leader in this system");
  add(claim_name::convergence, "Replicas that are up to date hold the same data.",
      {{name_of::examinations, "examinations of a replica's data", 0, 10},
       {name_of::examined_runs, "runs in which every replica was examined", 0, 1}},
      {}, "");
  add(claim_name::membership, "The system stays consistent while members are removed and added.",
      {{name_of::member_changes, "members removed and added again under load", 0, 2}},
      {control_name::replayed_read},
      subject.has_membership ? "" : "clew knows no way to change the members of this system");
  add(claim_name::upgrades, "The system stays consistent and available in a rolling upgrade.",
      {{name_of::rolling_upgrades, "runs in which every node reached the last version", 0, 1}},
      {control_name::replayed_read}, subject.upgrades > 0 ? "" : "only one version was given");
  add(claim_name::health, "No server reports corruption, a panic or a failed assertion.",
      {{name_of::healthy_runs, "runs whose server logs were checked", 0, 1}}, {},
      subject.has_alarms ? "" : "clew knows no such messages of this system");
  return claims;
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

void add_counts(DossierClaim& claim, std::span<const CampaignShard> shards) {
  std::set<std::string> networks;
  for (const CampaignShard& shard : shards)
    for (const RunSummary& run : shard.runs) {
      if (run.row.status != RunStatus::valid) continue;
      bool counted_in = false;
      for (ClaimCount& count : claim.counts) {
        if (count.name == name_of::networks) {
          networks.insert(run.networks.begin(), run.networks.end());
          count.count = networks.size();
          counted_in = counted_in || !run.networks.empty();
        } else if (const auto it = run.evidence.find(count.name); it != run.evidence.end()) {
          count.count += it->second;
          counted_in = counted_in || it->second > 0;
        }
      }
      if (counted_in) claim.evidence.push_back(run.row.id);
    }
}

// All that keeps a claim without a violation from being held.
std::vector<std::string> obstacles(const DossierClaim& claim,
                                   std::span<const CampaignShard> shards) {
  std::vector<std::string> reasons;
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
      if (!is_control(run.row.recipe) && awaits_repetition(shard, i))
        reasons.push_back("run " + run.row.id +
                          " has no verdict, and no repetition has one: " + run.row.detail);
    }
    for (const std::string& stray : shard.strays)
      reasons.push_back(stray + " is a run that the journal does not have");
  }
  for (const ClaimCount& count : claim.counts)
    if (count.count < count.needed)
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
  std::vector<Untested> in_every_run;
  bool first = true;
  for (const CampaignShard& shard : shards)
    for (const RunSummary& run : shard.runs) {
      if (run.row.status != RunStatus::valid) continue;
      for (const auto& [name, count] : run.situations) situations[name] += count;
      for (const auto& [name, count] : run.faults) faults[name] += count;
      if (std::exchange(first, false)) in_every_run = run.untested;
      std::erase_if(in_every_run, [&](const Untested& gap) {
        return std::ranges::count(run.untested, gap.what, &Untested::what) == 0;
      });
    }
  for (const auto& [name, count] : situations) dossier.situations.push_back({name, "", count});
  for (const auto& [name, count] : faults) dossier.faults.push_back({name, "", count});
  dossier.untested = std::move(in_every_run);
  for (const CampaignShard& shard : shards)
    for (const Untested& gap : shard.journal.subject.left_out)
      if (std::ranges::count(dossier.untested, gap) == 0) dossier.untested.push_back(gap);
}

void add_new(std::vector<std::string>& list, const auto& more) {
  for (const std::string& item : more)
    if (std::ranges::count(list, item) == 0) list.push_back(item);
}

}  // namespace

std::vector<DossierClaim> assess_claims(std::span<const CampaignShard> shards) {
  std::vector<DossierClaim> claims = claims_to_test(shards.front().journal.subject);
  for (DossierClaim& claim : claims) {
    add_counts(claim, shards);
    std::vector<std::string> sentences;
    for (const CampaignShard& shard : shards)
      for (const RunSummary& run : shard.runs) {
        if (!run.violated.contains(claim.name)) continue;
        claim.violations.push_back(run.row.id);
        if (sentences.empty()) sentences.push_back("run " + run.row.id + ": " + run.row.detail);
      }
    if (!claim.violations.empty()) {
      claim.status = ClaimStatus::violated;
      claim.reasons = std::move(sentences);
    } else if (claim.status != ClaimStatus::not_applicable) {
      claim.reasons = obstacles(claim, shards);
      claim.status = claim.reasons.empty() ? ClaimStatus::held : ClaimStatus::not_tested;
    }
  }
  return claims;
}

std::vector<DossierFailure> group_failures(std::span<const CampaignShard> shards) {
  std::vector<DossierFailure> groups;
  for (const CampaignShard& shard : shards)
    for (std::size_t i = 0; i < shard.runs.size(); ++i) {
      const RunSummary& run = shard.runs[i];
      if (run.row.status != RunStatus::violation) continue;
      auto group = std::ranges::find_if(groups, [&](const DossierFailure& each) {
        return std::ranges::any_of(each.anomalies,
                                   [&](const auto& name) { return run.anomalies.contains(name); });
      });
      if (group == groups.end()) group = groups.insert(group, {.sentence = run.row.detail});
      add_new(group->anomalies, run.anomalies);
      add_new(group->claims, run.violated);
      group->runs.push_back(run.row.id);
      const JournalRun& entry = shard.journal.runs[i];
      if (entry.minimized.empty() || !group->schedule.empty()) continue;
      group->minimized = entry.minimized;
      if (run.has_minimized_schedule)
        group->schedule = shard.journal.folder() + "/" + entry.minimized_schedule();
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
                  .failures = group_failures(shards)};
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
    for (const RunSummary& run : shard.runs) dossier.runs.push_back(run.row);
  }
  add_coverage(dossier, shards);
  return dossier;
}

}  // namespace clew
