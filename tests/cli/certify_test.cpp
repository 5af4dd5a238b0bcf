// The claims, the planner and the dossier of `clew certify`, on runs that are made up here.

#include <gtest/gtest.h>

#include <algorithm>
#include <array>

#include "checkers/ruling/rules.h"
#include "harness/campaigns/batch/batch_folder.h"
#include "harness/campaigns/bugs/collection.h"
#include "harness/campaigns/certify/bug_recipes.h"
#include "harness/campaigns/certify/claims.h"
#include "harness/campaigns/certify/planner.h"
#include "harness/campaigns/certify/scenario_evidence.h"
#include "harness/error.h"
#include "harness/util/nearest.h"
#include "nemesis/networks.h"
#include "nemesis/schedule/recovery_check.h"
#include "nemesis/schedule/scenarios.h"
#include "tests/support/findings.h"

namespace clew {
namespace {

using namespace std::chrono_literals;
using Names = std::set<std::string>;

const Names applicable{"convergence", "durability", "linearizability", "membership",
                       "one-leader",  "progress",   "recovery",        "server-health"};

FaultRecord fault_on(const std::string& id, const std::string& fault, Value::List nodes, Nanos at) {
  return {.id = id,
          .fault = fault,
          .kind = fault == "membership" ? "remove" : "",
          .due = at,
          .applied = at,
          .healing = at + 1s,
          .healed = at + 1s,
          .hit = Value::object({{"nodes", std::move(nodes)}}),
          .verified = true,
          .verified_healed = true};
}

// A valid run of five nodes with three times each of these faults.
Results valid_run(const std::string& fault, const Value::List& nodes) {
  Results results{.verbs = {{.name = "write", .changes = true}},
                  .nodes = {"n1", "n2", "n3", "n4", "n5"},
                  .time_limit = 60s,
                  .outcome = Outcome::valid,
                  .exit_code = 0,
                  .ops = {.ok = 2000},
                  .by_function = {{"write", {.ok = 1000}}},
                  .leader_changes = 3,
                  .final_reads = {.keys = 50},
                  .coverage = {.situations = {{"replica-examined", "", 20}}}};
  for (const char* checker : {"linearizable", "progress", "members", "leaders", "server-health"})
    results.verdicts.push_back({.checker = checker});
  for (int i = 1; i <= 3; ++i)
    results.faults.push_back(fault_on(fault + "#" + std::to_string(i), fault, nodes, i * 10s));
  return results;
}

Results minority_run() { return valid_run("kill", {"n1", "n2"}); }

using Status = ExperimentResult::Status;

// A default run with the one experiment of its system.
Results default_run(Results results, Status status = Status::met) {
  results.coverage.exam = {{{.name = "all-lose-power",
                             .claims = {claim_name::durability},
                             .status = status,
                             .why = "no write came"}}};
  if (status != Status::open) return results;
  results.outcome = Outcome::unknown;
  results.cause = {not_shown_code, "the claim durability is not shown"};
  results.exit_code = 2;
  return results;
}

Results networks_run() {
  Results results = valid_run("connectivity", {});
  auto number = static_cast<std::int64_t>(partial_networks(5).size());  // The best connected.
  for (FaultRecord& fault : results.faults) {
    fault.hit = Value::object({{"network", number--}});
    results.recovery.faults.push_back({.id = fault.id, .progress_after = 1ms});
  }
  return results;
}

Results violated(Results results, const RuledFinding& finding) {
  results.outcome = Outcome::invalid;
  results.exit_code = 1;
  std::erase_if(results.verdicts, [&](const Verdict& it) { return it.checker == finding.checker; });
  results.verdicts.insert(
      results.verdicts.begin(),
      {.checker = finding.checker,
       .outcome = Outcome::invalid,
       .counterexamples = {{.anomaly = finding.anomaly, .calls = {{.index = 7}}}}});
  results.findings = {finding};
  return testing::ruled(results);
}

Results stale_read() {
  return violated(valid_run("partition", {}),
                  {.checker = "linearizable", .anomaly = "stale-read", .at = 35s});
}

Results lost_to_lying_disks() {
  Results results = violated(valid_run("power-loss", {}), {.checker = "linearizable", .at = 35s});
  results.lost_writes = LostWrites{.lost = 5};
  return results;
}

void add_run(CampaignShard& shard, JournalRun run, const RunFiles& files) {
  run.number = static_cast<int>(shard.runs.size()) + 1;
  run.ended = true;
  if (run.nodes == 0) run.nodes = 5;
  shard.journal.runs.push_back(run);
  shard.runs.push_back(summarize_run(shard.journal, run, files));
}

void add_run(CampaignShard& shard, const std::string& recipe, Results results) {
  rule_findings(results);
  add_run(shard, {.recipe = recipe, .exit_code = results.exit_code},
          {.results = &results, .replayed = {7}});
}

CampaignShard new_shard() {
  return {.journal = {.subject = {.system = "store",
                                  .has_leader = true,
                                  .has_membership = true,
                                  .has_alarms = true},
                      .batch = "night",
                      .started = "20260101T000000.000Z",
                      .budget = 20min,
                      .finished = true}};
}

// With the evidence for every claim.
CampaignShard full_shard(const Results& replayed = stale_read(),
                         const Results& lying = lost_to_lying_disks(),
                         Status experiment = Status::met) {
  CampaignShard shard = new_shard();
  add_run(shard, control_name::replayed_read, replayed);
  add_run(shard, control_name::lying_fsync, lying);
  add_run(shard, "default", default_run(minority_run(), experiment));
  add_run(shard, "partial-networks", networks_run());
  add_run(shard, "default", default_run(valid_run("power-loss", {"n1", "n2", "n3"}), experiment));
  add_run(shard, "membership", valid_run("membership", {"n1"}));
  return shard;
}

Dossier dossier_of(const CampaignShard& shard) { return make_dossier({&shard, 1}); }

Names with_status(const Dossier& dossier, ClaimStatus status) {
  Names names;
  for (const DossierClaim& claim : dossier.claims)
    if (claim.status == status) names.insert(claim.name);
  return names;
}
Names not_tested(const CampaignShard& shard) {
  return with_status(dossier_of(shard), ClaimStatus::not_tested);
}

TEST(Claims, AreHeldWithEvidenceAndRedControlsWhichAreNoViolations) {
  const Dossier dossier = dossier_of(full_shard());
  EXPECT_EQ(with_status(dossier, ClaimStatus::held), applicable);
  EXPECT_EQ(with_status(dossier, ClaimStatus::not_applicable),
            (Names{"upgrades", "gray-failures"}));
  EXPECT_EQ(dossier.exit_code(), 0);
  EXPECT_TRUE(dossier.failures.empty());
  EXPECT_EQ(dossier.claims[1].evidence, (std::vector<std::string>{"3", "5"}));
}

TEST(Claims, AreNotTestedWithoutEvidence) {
  EXPECT_EQ(not_tested(new_shard()), applicable);
  EXPECT_EQ(dossier_of(new_shard()).exit_code(), 2);

  CampaignShard shard = full_shard();
  shard.runs.pop_back();
  Results without_effect = valid_run("membership", {"n1"});
  for (FaultRecord& fault : without_effect.faults) fault.verified = false;
  add_run(shard, "membership", without_effect);
  EXPECT_EQ(not_tested(shard), Names{"membership"});
}

TEST(Claims, ThatNoRunCanTestAreNotTestedUnlessLackingOrWaived) {
  CampaignShard shard = full_shard();
  shard.journal.subject.has_membership = shard.journal.subject.has_alarms = false;
  EXPECT_EQ(not_tested(shard), (Names{"membership", "server-health"}));
  shard.journal.subject.lacks = {"membership"};
  shard.journal.waivers = {{"server-health", "it logs nothing"}};
  EXPECT_EQ(with_status(dossier_of(shard), ClaimStatus::waived), Names{"server-health"});
  EXPECT_EQ(dossier_of(shard).exit_code(), 0);
}

TEST(Claims, EachExperimentMustBeMetInTwoRunsAndARunThatMissesOneStillCounts) {
  CampaignShard shard = full_shard(stale_read(), lost_to_lying_disks(), Status::open);
  add_run(shard, "default", default_run(minority_run()));
  EXPECT_EQ(not_tested(shard), Names{"durability"});
  EXPECT_EQ(dossier_of(shard).claims[1].reasons.at(0),
            "the experiment all-lose-power was met in 1 of 2 runs; in run 5: no write came");
  add_run(shard, "default", default_run(minority_run()));
  EXPECT_EQ(not_tested(shard), Names{});
  EXPECT_NE(dossier_page(dossier_of(shard), "abc").find("Experiments met: all-lose-power"),
            std::string::npos);
}

TEST(Claims, AnExperimentThatEveryDefaultRunLeavesOutNeedsAWaiver) {
  CampaignShard shard = full_shard(stale_read(), lost_to_lying_disks(), Status::left_out);
  EXPECT_EQ(not_tested(shard), Names{"durability"});
  shard.journal.waivers = {{"durability", "no such disks"}};
  EXPECT_EQ(with_status(dossier_of(shard), ClaimStatus::waived), Names{"durability"});
  EXPECT_EQ(dossier_of(shard).exit_code(), 0);
}

TEST(Claims, NoneIsHeldWithoutADefaultRunToNameItsExperiments) {
  CampaignShard shard = full_shard();
  for (RunSummary& run : shard.runs)
    if (run.row.recipe == "default") run.row.recipe = "swarm";
  EXPECT_EQ(not_tested(shard), applicable);
}

TEST(Claims, GrayFailuresCountOnlyIfTheSystemClaimsThem) {
  CampaignShard shard = full_shard();
  shard.journal.subject.claims = {claim_name::gray_failures};
  EXPECT_EQ(not_tested(shard), Names{"gray-failures"});
  Results results = minority_run();
  results.coverage.exam = {{{.name = "disk-hangs",
                             .claims = {claim_name::gray_failures},
                             .status = Status::met,
                             .met_cases = 1}}};
  for (int i = 0; i < 2; ++i) add_run(shard, "default", results);
  EXPECT_EQ(dossier_of(shard).exit_code(), 0);
}

TEST(Claims, ANodeThatCannotStartViolatesOnlyRecoveryAndItsRunStillCounts) {
  CampaignShard shard = full_shard();
  shard.runs.erase(shard.runs.begin() + 4);
  shard.journal.runs.pop_back();
  ASSERT_EQ(not_tested(shard), Names{"durability"});
  Results red = violated(default_run(valid_run("power-loss", {"n1", "n2", "n3"})),
                         {.checker = "crash-states"});
  red.sentence = std::string(395, 'x') + " and its end.";
  add_run(shard, "power-loss", red);
  EXPECT_EQ(with_status(dossier_of(shard), ClaimStatus::violated), Names{"recovery"});
  EXPECT_EQ(not_tested(shard), Names{});
  EXPECT_EQ(shard.runs.back().row.detail, red.sentence);
}

TEST(Claims, OnlyFaultsOfTheClaimedSizeCount) {
  CampaignShard shard = new_shard();
  add_run(shard, "default", valid_run("power-loss", {"n1"}));
  EXPECT_EQ(shard.runs[0].evidence[evidence_name::crashes], 3U);
  EXPECT_EQ(shard.runs[0].evidence[evidence_name::blackouts], 0U);
}

TEST(Claims, AnUpgradeCountsOnceEveryNodeHasTakenIt) {
  CampaignShard shard = full_shard();
  shard.journal.subject.upgrades = 1;
  Results results = valid_run("upgrade", {"n1"});
  add_run(shard, "upgrade", results);
  EXPECT_EQ(not_tested(shard), Names{"upgrades"});
  results.nodes.resize(3);
  add_run(shard, "upgrade", results);
  EXPECT_EQ(not_tested(shard), Names{});
}

TEST(Controls, OneThatIsGreenOrRedForAnotherReasonLeavesItsClaimsNotTested) {
  const Results green = valid_run("power-loss", {});
  Results other_read = stale_read(), too_early = lost_to_lying_disks();
  Results nothing_lost = lost_to_lying_disks();
  other_read.verdicts[0].counterexamples[0].calls[0].index = 8;
  too_early.findings[0].at = 1s;
  nothing_lost.lost_writes.reset();
  for (const Results& results : {green, other_read}) {
    CampaignShard shard = full_shard(results);
    add_run(shard, control_name::replayed_read, stale_read());  // A second try does not count.
    EXPECT_EQ(not_tested(shard), (Names{"linearizability", "membership"}));
    EXPECT_EQ(dossier_of(shard).exit_code(), 2);
  }
  for (const Results& results : {green, too_early, nothing_lost})
    EXPECT_EQ(not_tested(full_shard(stale_read(), results)), Names{"durability"});
}

TEST(Controls, OneThatCouldNotRunMayBeRepeated) {
  Results without_effect = valid_run("power-loss", {});
  without_effect.faults[1].verified = false;
  CampaignShard shard = full_shard(stale_read(), without_effect);
  EXPECT_EQ(not_tested(shard), Names{"durability"});
  add_run(shard, control_name::lying_fsync, lost_to_lying_disks());
  EXPECT_EQ(not_tested(shard), Names{});
}

TEST(Claims, ARunWithoutAVerdictIsNoEvidenceAndMustBeRepeated) {
  const Results results = minority_run();  // Left behind by a run that did not end well.
  for (const int code : {JournalRun::lost, 2, 4, 130, 255})
    for (const Results* left : {&results, static_cast<const Results*>(nullptr)}) {
      CampaignShard shard = full_shard();
      add_run(shard, {.recipe = "clocks", .exit_code = code}, {.results = left});
      EXPECT_TRUE(shard.runs.back().evidence.counts.empty());
      add_run(shard, "swarm", results);
      EXPECT_EQ(not_tested(shard), applicable) << code;
      add_run(shard, "clocks", results);
      EXPECT_EQ(not_tested(shard), Names{}) << code;
      EXPECT_EQ(dossier_of(shard).runs[6].status, RunStatus::no_verdict);
    }
}

TEST(Claims, AnUndecidedCheckOrAStallIsNotUndoneByLaterRuns) {
  Results undecided = valid_run("partition", {}), stalled = minority_run();
  undecided.outcome = undecided.verdicts[0].outcome = Outcome::unknown;
  undecided.verdicts[0].cause = Cause::from_code(cause_code::time_limit);
  undecided.exit_code = 2;
  stalled.recovery.broken_claims = {"no progress"};
  CampaignShard shard = full_shard();
  for (const Results& results : {undecided, stalled, minority_run()})
    add_run(shard, "clocks", results);
  EXPECT_EQ(not_tested(shard), (Names{"linearizability", "progress"}));
}

TEST(Claims, AMissingOrUnfinishedShardLeavesNothingHeldAndHidesNoViolation) {
  std::vector<CampaignShard> shards{full_shard(), full_shard()};
  shards[0].journal.shards = shards[1].journal.shards = shards[1].journal.shard = 2;
  EXPECT_EQ(make_dossier(shards).exit_code(), 0);
  EXPECT_EQ(not_tested(shards[1]), applicable);
  shards[1].journal.finished = false;
  EXPECT_EQ(with_status(make_dossier(shards), ClaimStatus::not_tested), applicable);
  add_run(shards[1], "clocks", stale_read());
  EXPECT_EQ(make_dossier(shards).exit_code(), 1);
}

TEST(Claims, AViolationNamesItsClaims) {
  struct Case {
    const char *fault, *checker, *diagnosis;
    bool in_window;
    Names violated, doubted;
  };
  for (const Case& it : std::vector<Case>{
           {"partition", "linearizable", "lost-write", true, {"linearizability"}, {}},
           {"kill", "linearizable", "stale-read", true, {"linearizability"}, {}},
           {"kill", "linearizable", "lost-write", true, {"linearizability", "durability"}, {}},
           {"kill", "linearizable", "lost-write", false, {"linearizability"}, {"durability"}},
           {"kill", "linearizable", "", true, {"linearizability"}, {"durability"}},
           {"pause",
            "linearizable",
            "replica-divergence",
            true,
            {"linearizability", "convergence"},
            {}},
           {"pause", "members", "", true, {"convergence"}, {}},
           {"kill", "leaders", "split-brain", true, {"one-leader"}, {}},
           {"kill", "rejoin", "", true, {"progress"}, {"recovery"}},
           {"kill", "server-health", "", true, {"server-health"}, {"recovery"}},
           {"membership", "leaders", "", true, {"one-leader", "membership"}, {}},
           {"membership", "leaders", "", false, {"one-leader"}, {"membership"}},
           {"upgrade", "progress", "", false, {"progress", "upgrades"}, {}},
           {"pause", "of-a-plug-in", "", true, {"linearizability"}, {}}}) {
    SCOPED_TRACE(std::string(it.fault) + " " + it.checker + " " + it.diagnosis);
    RuledFinding finding{.checker = it.checker, .diagnosis = it.diagnosis, .at = 35s};
    if (it.in_window) finding.window.faults = {std::string(it.fault) + "#3"};
    CampaignShard shard = full_shard();
    add_run(shard, "default", violated(valid_run(it.fault, {"n1"}), finding));
    EXPECT_EQ(with_status(dossier_of(shard), ClaimStatus::violated), it.violated);
    EXPECT_EQ(not_tested(shard), it.doubted);
    EXPECT_EQ(dossier_of(shard).exit_code(), 1);
  }
}

TEST(Claims, DamagedRunsAndContradictingCertificatesLeaveNothingHeld) {
  const Results results = minority_run();
  for (const VerifierAnswer& answer : {VerifierAnswer{1, "wrong"}, {0, "invalid: verified"}}) {
    CampaignShard shard = full_shard();
    add_run(shard, {.recipe = "clocks", .exit_code = 0, .verifier = answer}, {.results = &results});
    EXPECT_EQ(not_tested(shard), applicable) << answer.text;
  }
  CampaignShard shard = full_shard();
  add_run(shard, {.recipe = "clocks", .exit_code = 0}, {.results = &results, .damage = "changed"});
  EXPECT_EQ(not_tested(shard), applicable);
  add_run(shard, {.recipe = "clocks", .exit_code = 1}, {.damage = "its folder is missing"});
  EXPECT_EQ(dossier_of(shard).exit_code(), 1);
}

TEST(Claims, ABrokenRuleOfRaftOrACrashStateCountsAgainstTheClaimThatItConcerns) {
  for (const auto& [checker, anomaly, claim] : std::vector<std::array<const char*, 3>>{
           {"raft-messages", "two-leaders", "one-leader"},
           {"raft-messages", "double-vote", "one-leader"},
           {"raft-messages", "lost-entries", "durability"},
           {"raft-messages", "commit-without-majority", "durability"},
           {"raft-messages", "log-mismatch", "convergence"},
           {"crash-states", "cannot-restart", "recovery"}}) {
    Results results = violated(valid_run("pause", {"n1"}), {.checker = checker});
    results.verdicts[0] = {.checker = checker, .outcome = Outcome::invalid, .anomaly = anomaly};
    results.findings.clear();
    CampaignShard shard = full_shard();
    add_run(shard, "default", results);
    EXPECT_EQ(with_status(dossier_of(shard), ClaimStatus::violated), Names{claim}) << anomaly;
  }
}

// ---- Published bugs and waivers ----

CampaignShard shard_with_bug(std::vector<Waiver> waivers = {}) {
  CampaignShard shard = full_shard();
  shard.journal.subject.bugs = {{.name = "store-1",
                                 .title = "Reads are stale",
                                 .claims = {claim_name::linearizability},
                                 .findings = {"stale-read"}}};
  shard.journal.waivers = std::move(waivers);
  return shard;
}

// Whether the page has `text` above the signature.
bool is_signed_for(const Dossier& dossier, const std::string& text) {
  const std::string page = dossier_page(dossier, "abc");
  return page.find(text) < page.find("Digest to sign");
}

TEST(PublishedBugs, OneThatShowsViolatesItsClaimAndIsMarkedAsKnownUpstream) {
  CampaignShard shard = shard_with_bug();
  add_run(shard, "bug-store-1", stale_read());
  const Dossier dossier = dossier_of(shard);
  EXPECT_EQ(dossier.exit_code(), 1);
  EXPECT_EQ(with_status(dossier, ClaimStatus::violated), Names{"linearizability"});
  EXPECT_EQ(dossier.claims[0].known_upstream, std::vector<std::string>{"store-1"});
  EXPECT_EQ(dossier.failures.at(0).known_upstream, "store-1");
  EXPECT_TRUE(is_signed_for(dossier, "the known bug store-1: Reads are stale"));
}

TEST(PublishedBugs, OneThatDoesNotShowLeavesItsClaimNotTestedAndIsNoEvidence) {
  CampaignShard shard = shard_with_bug();
  EXPECT_EQ(not_tested(shard), Names{"linearizability"});
  add_run(shard, "bug-store-1", minority_run());
  EXPECT_FALSE(shard.runs.back().is_evidence);
  EXPECT_EQ(not_tested(shard), Names{"linearizability"});
  EXPECT_TRUE(is_signed_for(dossier_of(shard), "store-1, which did not show in 1 run"));
  shard.journal.waivers = {{"store-1", "our build has the fix"}};
  EXPECT_EQ(with_status(dossier_of(shard), ClaimStatus::held), applicable);
  EXPECT_NE(dossier_of(shard).result().find("with 1 waiver"), std::string::npos);
}

TEST(Waivers, AWaivedClaimPassesButIsNotHeld) {
  CampaignShard shard = shard_with_bug({{"store-1", "<b>DB-412"}});
  add_run(shard, "bug-store-1", stale_read());
  const Dossier dossier = dossier_of(shard);
  EXPECT_EQ(dossier.exit_code(), 0);
  EXPECT_EQ(with_status(dossier, ClaimStatus::waived), Names{"linearizability"});
  EXPECT_EQ(*parse_json(dossier_json(dossier)).find("result"), Value("waived"));
  EXPECT_EQ(dossier.waivers.at(0).runs, std::vector<std::string>{"7"});
  EXPECT_TRUE(is_signed_for(dossier, "&lt;b&gt;DB-412"));
}

TEST(Waivers, ThatOfABugHidesNoOtherViolation) {
  CampaignShard shard = shard_with_bug({{"store-1", "accepted"}});
  Results with_panic = stale_read();
  with_panic.verdicts.back().outcome = Outcome::invalid;
  add_run(shard, "bug-store-1", with_panic);
  EXPECT_EQ(with_status(dossier_of(shard), ClaimStatus::violated), Names{"server-health"});
  add_run(shard, "default", stale_read());  // The same anomaly, but not the bug's schedule.
  const Dossier dossier = dossier_of(shard);
  EXPECT_EQ(with_status(dossier, ClaimStatus::violated),
            (Names{"linearizability", "server-health"}));
  EXPECT_TRUE(dossier.claims[0].reasons.at(0).starts_with("run 8"));
}

TEST(Waivers, ARunWhoseFindingsAllMatchAFingerprintIsStillEvidence) {
  Results results = valid_run("membership", {"n1"});
  results.outcome = Outcome::invalid;
  results.exit_code = 1;
  results.verdicts.push_back(
      {.checker = "crash-states", .outcome = Outcome::invalid, .anomaly = "cannot-restart"});
  for (const auto& [pattern, code] :
       {std::pair{"*:cannot-restart:*", 0}, std::pair{"*:stale-read:*", 1}}) {
    CampaignShard shard = full_shard();
    shard.runs.pop_back();
    shard.journal.runs.pop_back();
    shard.journal.waivers = {{pattern, "known"}};
    add_run(shard, "membership", results);
    EXPECT_EQ(dossier_of(shard).exit_code(), code) << pattern;
    EXPECT_EQ(with_status(dossier_of(shard), ClaimStatus::waived),
              code == 0 ? Names{"recovery"} : Names{});
  }
}

TEST(Waivers, AKnownIssueOfTheSystemIsOneAlthoughItsRunPassed) {
  Results results = minority_run();
  results.outcome = Outcome::invalid;
  results.known_issues = {{.fingerprint = "*", .reason = "DB-7", .diagnosis = "empty-node"}};
  testing::add_finding(results, {.checker = "crash-states",
                                 .anomaly = "cannot-restart",
                                 .signature = {.diagnosis = "empty-node"}});
  CampaignShard shard = full_shard();
  add_run(shard, "default", results);
  EXPECT_EQ(dossier_of(shard).exit_code(), 0);
  EXPECT_EQ(with_status(dossier_of(shard), ClaimStatus::waived), Names{"recovery"});
  EXPECT_TRUE(is_signed_for(dossier_of(shard), "DB-7"));
  results.findings.back().signature.diagnosis.clear();
  add_run(shard, "default", results);
  EXPECT_EQ(with_status(dossier_of(shard), ClaimStatus::violated), Names{"recovery"});
}

// ---- What was not tested ----

Names gaps_of(const Dossier& dossier) {
  Names gaps;
  for (const Untested& gap : dossier.untested) gaps.insert(gap.what);
  return gaps;
}

void add_round(Results& results, const std::string& scenario, bool complete = true) {
  const std::string round = scenario + "#" + std::to_string(results.faults.size());
  results.faults.push_back(fault_on(round + "/first", "partition", {}, 1s));
  if (!complete) results.faults.push_back({.id = round + "/second", .fault = "kill"});
}

TEST(Gaps, WhatNoRunCoveredStandsAboveTheSignature) {
  CampaignShard shard = full_shard();
  CampaignSubject& subject = shard.journal.subject;
  subject.faults = {"clock:jump", "cpu", "kill", "membership:remove", "membership:learner"};
  subject.workloads = {"register", "set"};
  subject.recipes = {"default", "two-removals"};
  subject.network_sizes = {5};
  Results first = valid_run("cpu", {"n1"}), second = minority_run();
  first.workload = second.workload = "register";
  first.coverage.untested = {named_gap("fault", "kill", "none took effect"),
                             {"a write after a failed one", "errors came in bursts"},
                             {"ranges", "not in this load", "", gap_code::operations},
                             {"3 crash states", "skipped"}};
  second.coverage.untested = {named_gap("fault", "cpu", "none took effect"),
                              {"12 crash states", "skipped"}};
  add_run(shard, "default", first);
  add_run(shard, "default", second);
  const Dossier dossier = dossier_of(shard);
  EXPECT_EQ(gaps_of(dossier),
            (Names{"the fault clock:jump", "the fault membership:learner", "the workload set",
                   "the recipe two-removals", "crash states", "Raft messages",
                   "a write after a failed one", "3 crash states"}));
  for (const char* text : {"the faults clock:jump, membership:learner", "3 of 5 kinds of fault",
                           "3 of 55 partial networks", "errors came in bursts (in 1 of 6 runs)"})
    EXPECT_TRUE(is_signed_for(dossier, text)) << text;
}

TEST(Scenarios, AClaimNeedsThoseThatAttackIt) {
  CampaignShard shard = full_shard();
  shard.journal.subject.scenarios = {campaign_scenario("contested-votes"),
                                     campaign_scenario("even-split")};
  EXPECT_TRUE(not_tested(shard).contains("one-leader"));
  EXPECT_TRUE(gaps_of(dossier_of(shard)).contains("the scenario contested-votes"));
  Results results = minority_run();
  add_round(results, "contested-votes");
  add_round(results, "even-split", false);
  add_run(shard, "default", results);
  EXPECT_TRUE(not_tested(shard).contains("membership"));
  add_run(shard, "default", results);
  add_run(shard, "default", results);
  EXPECT_EQ(not_tested(shard), Names{});
  EXPECT_TRUE(is_signed_for(dossier_of(shard), "even-split: some step was never applied"));
}

TEST(Scenarios, ASlowSystemIsSparedThoseThatNeedAQuickRecovery) {
  CampaignShard shard = full_shard();
  shard.journal.subject.scenarios = {campaign_scenario("stale-voter")};
  for (RunSummary& run : shard.runs) run.untested = {{.code = gap_code::slow_recovery}};
  EXPECT_EQ(scenarios_to_run(shard), std::vector<std::string>{});
  CampaignShard quick = shard;
  Results results = minority_run();
  add_run(quick, "default", results);
  EXPECT_EQ(scenarios_to_run(quick), std::vector<std::string>{"stale-voter"});
  results.coverage.untested = {{.code = gap_code::slow_recovery}};
  add_run(shard, "default", results);
  EXPECT_EQ(not_tested(shard), Names{});
  EXPECT_TRUE(is_signed_for(dossier_of(shard), "stale-voter: the system restarts too slowly"));
}

// ---- The planner ----

// Plays a campaign whose runs take 4 s longer than their load. Returns the time that is left.
Nanos play_campaign(CampaignShard& shard,
                    const std::function<Results(const std::string&)>& outcome) {
  const std::vector<Recipe> recipes = campaign_recipes(shard.journal.subject, {"register", "set"});
  Nanos left = shard.journal.budget;
  for (CampaignStep step; step = plan_step(recipes, shard, left), step.time > 0s;
       left -= step.time) {
    if (step.minimize > 0) {
      shard.journal.runs.at(static_cast<std::size_t>(step.minimize - 1)).minimized = "done";
      continue;
    }
    const Results results = outcome(step.recipe->name);
    left -= 4s;
    add_run(shard,
            {.recipe = step.recipe->name,
             .nodes = step.nodes,
             .load = step.time,
             .exit_code = results.exit_code,
             .took = step.time + 4s},
            {.results = &results, .replayed = {7}});
  }
  return left;
}

Results of_correct_system(const std::string& recipe) {
  if (recipe == control_name::replayed_read) return stale_read();
  if (recipe == control_name::lying_fsync) return lost_to_lying_disks();
  if (recipe == "partial-networks") return networks_run();
  if (recipe == "default") {
    Results results = default_run(valid_run("power-loss", {"n1", "n2", "n3"}));
    for (const FaultRecord& kill : minority_run().faults) results.faults.push_back(kill);
    return results;
  }
  return valid_run(recipe == "membership" ? recipe : "partition", {"n1"});
}

std::ptrdiff_t runs_of(const CampaignShard& shard, const std::string& recipe) {
  return std::ranges::count(shard.journal.runs, recipe, &JournalRun::recipe);
}

TEST(Planner, UsesItsBudgetAndExercisesEveryClaim) {
  for (const Nanos budget : {5min, 20min, 120min}) {
    CampaignShard shard = new_shard();
    shard.journal.budget = budget;
    const Nanos left = play_campaign(shard, of_correct_system);
    EXPECT_GE(left, 0s);
    EXPECT_LT(left, 15s);
    EXPECT_EQ(dossier_of(shard).exit_code(), 0);
    EXPECT_EQ(runs_of(shard, control_name::lying_fsync), 1);
    if (budget < 20min) continue;
    for (const char* recipe : {"default", "clocks", "swarm", "two-removals"})
      EXPECT_GT(runs_of(shard, recipe), 0) << recipe;
  }
}

TEST(Planner, StartsNoRunWhoseOvertimeWouldOutlastTheBudget) {
  CampaignShard shard = full_shard();
  const Results results = of_correct_system("default");
  add_run(shard, {.recipe = "default", .load = 60s, .exit_code = 0, .took = 8min},
          {.results = &results});
  std::vector<Recipe> recipes = campaign_recipes(shard.journal.subject, {});
  std::erase_if(recipes, [](const Recipe& it) { return it.name != "default"; });
  EXPECT_NE(plan_step(recipes, shard, 11min).recipe, nullptr);
  EXPECT_EQ(plan_step(recipes, shard, 7min).recipe, nullptr);
}

TEST(Planner, AimsOnlyAtSituationsThatAreMissing) {
  CampaignShard shard = new_shard();
  shard.journal.budget = 60min;
  const std::vector<Recipe> recipes = campaign_recipes(shard.journal.subject, {});
  const auto reached = std::ranges::find(recipes, "scenario-even-split", &Recipe::name);
  ASSERT_NE(reached, recipes.end());
  play_campaign(shard, [&](const std::string& recipe) {
    Results results = of_correct_system(recipe);
    for (const std::string& aim : reached->aims)
      results.coverage.situations.push_back({aim, "", 1});
    return results;
  });
  EXPECT_EQ(runs_of(shard, "scenario-even-split"), 0);
  EXPECT_EQ(runs_of(shard, "scenario-snapshot-crash"), 2);
}

TEST(Planner, RepeatsARunWithoutAVerdictAndGivesUpOnIt) {
  CampaignShard shard = new_shard();
  play_campaign(shard, [](const std::string& recipe) {
    return recipe == "membership" ? Results{.exit_code = 4} : of_correct_system(recipe);
  });
  EXPECT_EQ(runs_of(shard, "membership"), 4);
  EXPECT_EQ(dossier_of(shard).exit_code(), 2);
}

TEST(Dossier, NamesOneBugOnceWhateverChecksItFailsAndAWaiverCanNameAGroup) {
  const auto run_with = [](const char* checker, const char* anomaly, const std::string& words) {
    Results results = valid_run("kill", {"n1"});
    results.exit_code = 1;
    testing::add_finding(results, {.checker = checker,
                                   .anomaly = anomaly,
                                   .group = "7",
                                   .signature = {.text = words + "; exited with 1"}});
    return results;
  };
  const auto dossier_with = [&](const std::vector<Waiver>& waivers) {
    CampaignShard shard = full_shard();
    shard.journal.waivers = waivers;
    add_run(shard, "default", run_with("crash-states", "cannot-restart", "cannot load /a/1.key"));
    add_run(shard, "default", run_with("incidents", "exited", "cannot load /b/2.key"));
    add_run(shard, "default", run_with("incidents", "exited", "the queue is full"));
    return dossier_of(shard);
  };
  const Dossier dossier = dossier_with({});
  EXPECT_TRUE(dossier_text(dossier).starts_with(
      "Do not ship it: the tests found 2 defects.\n  Cannot restart: cannot load"))
      << dossier_text(dossier);
  EXPECT_EQ(dossier.failures.at(0).claims, (std::vector<std::string>{"recovery", "server-health"}));
  EXPECT_EQ(dossier_with({{"*@7", "DB-1"}}).failures.size(), 0U);
  EXPECT_EQ(dossier_with({{"*@8", "DB-1"}}).failures.size(), 2U);
}

TEST(Planner, GroupsEqualFailuresAndMinimizesEachOnce) {
  CampaignShard shard = new_shard();
  shard.journal.budget = 60min;
  play_campaign(shard, [](const std::string& recipe) {
    if (recipe == "swarm")
      return violated(minority_run(), {.checker = "leaders", .anomaly = "two"});
    return recipe == "default" ? stale_read() : of_correct_system(recipe);
  });
  const Dossier dossier = dossier_of(shard);
  ASSERT_EQ(dossier.failures.size(), 2U);
  EXPECT_GT(dossier.failures[0].runs.size(), 1U);
  EXPECT_EQ(std::ranges::count(shard.journal.runs, "done", &JournalRun::minimized), 2);
}

// etcd of that version, with clew's own scenarios and published bugs.
struct EtcdCampaign {
  explicit EtcdCampaign(const std::string& version) {
    CampaignSubject& subject = shard.journal.subject;
    subject.workloads = {"register", "set", "watch"};
    for (const std::string& name : scenarios_to_play(scenario_names(), true))
      subject.scenarios.push_back(campaign_scenario(name));
    recipes = campaign_recipes(subject, subject.workloads);
    TestArguments test;
    test.system = "etcd";
    for (const PublishedBug& published : published_bugs())
      if (const auto bug = bug_for_campaign(published, test, version, subject)) {
        subject.bugs.push_back(*bug);
        recipes.push_back({.name = bug->recipe(),
                           .sizes = {3},
                           .shortest = 15s,
                           .longest = 15s,
                           .weight = 0,
                           .bug = bug->name});
      }
  }

  // Worse than measured: a round takes 2.5 s, a run 15 s beyond its load, every fifth scenario
  // never has all its steps, and a bug shows at its second try.
  Results outcome(const CampaignStep& step) const {
    const CampaignSubject& subject = shard.journal.subject;
    if (const CampaignBug* bug = subject.bug_of(step.recipe->name);
        bug != nullptr && runs_of(shard, bug->recipe()) > 0)
      return violated(valid_run("pause", {}), {.checker = "watch", .anomaly = bug->findings[0]});
    Results results = of_correct_system(step.recipe->name);
    Nanos time = 5s;
    for (std::size_t i = 0; i < subject.scenarios.size(); ++i) {
      const std::string& name = subject.scenarios[i].name;
      if (step.recipe->name != "default" && !contains(step.scenarios, name)) continue;
      time += 2500ms;
      if (time <= step.time) add_round(results, name, i % 5 != 0);
    }
    return results;
  }

  Dossier run(Nanos budget) {
    CampaignJournal& journal = shard.journal;
    journal.budget = budget;
    for (CampaignStep step;
         step = plan_step(recipes, shard, budget - journal.spent), step.time > 0s;) {
      const Results results = outcome(step);
      journal.spent += step.time + 15s;
      add_run(shard,
              {.recipe = step.recipe->name,
               .nodes = step.nodes,
               .load = step.time,
               .exit_code = results.exit_code,
               .took = step.time + 15s},
              {.results = &results, .replayed = {7}});
    }
    journal.budget_needed = budget_needed(recipes, shard);
    return dossier_of(shard);
  }

  CampaignShard shard = new_shard();
  std::vector<Recipe> recipes;
};

TEST(Planner, TwentyMinutesSufficeForEveryClaimOfACurrentEtcd) {
  const Dossier dossier = EtcdCampaign("3.7.1").run(20min);
  EXPECT_EQ(with_status(dossier, ClaimStatus::held), applicable);
  EXPECT_TRUE(dossier.bugs.empty());
  EXPECT_EQ(dossier.budget_needed, 0s);
  EXPECT_GT(dossier.claims[0].counts.at(0).needed, 50U);
}

TEST(Planner, FiveMinutesSufficeToShowTheBugsOfAnOldEtcd) {
  const Dossier dossier = EtcdCampaign("3.4.23").run(5min);
  EXPECT_EQ(dossier.exit_code(), 1);
  EXPECT_TRUE(contains(dossier.claims[0].known_upstream, "etcd-15220"));
  EXPECT_EQ(std::ranges::count(dossier.bugs, "etcd-13766", &DossierBug::name), 0);
}

TEST(Planner, AShortCampaignHoldsNothingAndNamesABudgetThatSuffices) {
  EtcdCampaign campaign("3.7.1");
  const Dossier first = campaign.run(2min);
  EXPECT_EQ(with_status(first, ClaimStatus::not_tested), applicable);
  EXPECT_TRUE(is_signed_for(first, "--batch night --budget "));
  EXPECT_LE(first.budget_needed, 20min);
  EXPECT_EQ(campaign.run(first.budget_needed).exit_code(), 0);
  EXPECT_EQ(EtcdCampaign("3.7.1").run(first.budget_needed).exit_code(), 0);
}

TEST(PublishedBugs, EachNamesOnlyClaimsThatExist) {
  for (const PublishedBug& bug : published_bugs())
    for (const std::string& claim : bug.claims)
      EXPECT_TRUE(applicable.contains(claim)) << bug.name << ": " << claim;
}

// ---- Files ----

TEST(Dossier, TextOfUsersAndServersStaysText) {
  const std::string markup = "<script>\"&";
  CampaignShard shard = full_shard();
  shard.journal.subject.version = shard.journal.subject.options = shard.journal.machine = markup;
  shard.journal.subject.files = {{markup, markup}};
  shard.journal.subject.left_out = {{markup, markup}};
  Results results = stale_read();
  results.sentence = markup;
  add_run(shard, "clocks", results);
  shard.runs.back().row.folder = "javascript:" + markup;
  shard.runs.back().row.has_report = true;
  const std::string page = dossier_page(dossier_of(shard), "abc");
  EXPECT_EQ(page.find("<script"), std::string::npos);
  EXPECT_EQ(page.find("\"javascript:"), std::string::npos);
  EXPECT_NE(page.find("&lt;script&gt;"), std::string::npos);
  EXPECT_NE(page.find("Testing is no proof"), std::string::npos);
  EXPECT_EQ(*parse_json(dossier_json(dossier_of(shard))).find("system_version"), Value(markup));
}

TEST(CampaignJournal, IsReadBackAndRefusedWithoutOneOfItsRuns) {
  CampaignJournal journal = full_shard().journal;
  journal.seed = UINT64_MAX;
  journal.subject.bugs = shard_with_bug().journal.subject.bugs;
  journal.subject.scenarios = {campaign_scenario("even-split")};
  journal.waivers = {{"store-1", "accepted"}};
  const std::string text = campaign_journal_json(journal);
  EXPECT_EQ(campaign_journal_json(parse_campaign_journal(text, "file")), text);
  EXPECT_THROW(parse_campaign_journal(text.substr(0, 100), "file"), UsageError);
  journal.runs.erase(journal.runs.begin() + 2);
  EXPECT_THROW(parse_campaign_journal(campaign_journal_json(journal), "file"), UsageError);
}

TEST(MatrixBudget, OnlyACombinationThatNeverRanChangesTheExitCode) {
  Batch batch{.planned = 4, .runs = {{{}, 1, 1, "a"}}};
  note_budget(batch, {.runs = 3, .titles = {"a"}});
  EXPECT_EQ(batch.exit_code, 0);
  EXPECT_EQ(batch.warnings.size(), 1U);
  note_budget(batch, {.runs = 3, .titles = {"a", "b"}});
  EXPECT_EQ(batch.exit_code, 2);
}

}  // namespace
}  // namespace clew
