#include "harness/analysis/claims.h"

#include <gtest/gtest.h>

#include "harness/analysis/assemble.h"
#include "reports/exploration/exploration.h"
#include "reports/reporter.h"
#include "reports/results/exam.h"
#include "reports/results/headline.h"
#include "tests/support/findings.h"
#include "tests/support/sample_results.h"

namespace clew {
namespace {

using std::chrono::seconds;
using Status = ExperimentResult::Status;

ExperimentResult experiment(const char* name, const char* claim, Status status) {
  if (status == Status::met)
    return {.name = name, .claims = {claim}, .status = status, .met_cases = 1};
  return {.name = name, .claims = {claim}, .status = status, .why = "WHY", .enable = "--ENABLE"};
}

// A run that has earned its pass.
class RunClaims : public ::testing::Test {
 protected:
  RunClaims() {
    run_.verbs = samples::register_verbs;
    run_.ops.ok = 30;
    run_.by_function = {{"read", {.ok = 20}}, {"write", {.ok = 10}}};
    run_.final_reads.keys = 7;
    run_.verdicts = {{.checker = "linearizable"}};
    run_.faults = {step("kill#1", "kill", true)};
  }

  static FaultRecord step(const char* id, const char* fault, bool took_effect) {
    return {.id = id,
            .fault = fault,
            .applied = seconds(1),
            .healing = seconds(2),
            .healed = seconds(2),
            .verified = took_effect,
            .verified_healed = true,
            .error = took_effect ? "" : "could not be applied"};
  }

  // As it is stored.
  Claim claim(const std::string& name) {
    conclude(run_, true);
    const std::vector<Claim> stored = results_from_json(results_to_json(run_)).claims;
    return *std::ranges::find(stored, name, &Claim::name);
  }

  Results run_{.system = "my", .nodes = {"n1", "n2", "n3"}, .time_limit = seconds(60)};
};

TEST_F(RunClaims, WhatIsHeldHasACountAndWhatWasLeftOutIsOnlyListed) {
  EXPECT_EQ(claim("durability").status, ClaimStatus::held);
  EXPECT_EQ(claim("durability").count, 7U);
  EXPECT_EQ(claim("linearizability").count, 30U);
  EXPECT_EQ(claim("membership").status, ClaimStatus::not_tested);
  EXPECT_EQ(run_.exit_code, 0);
}

TEST_F(RunClaims, AFaultThatTheUserNamedMustTakeEffect) {
  run_.faults.push_back(step("replace#1/step", "wipe", false));
  EXPECT_EQ(claim("membership").status, ClaimStatus::not_tested) << "a round drew it";
  run_.faults.push_back(step("wipe#1", "wipe", false));
  EXPECT_EQ(claim("membership").status, ClaimStatus::not_shown);
  EXPECT_EQ(run_.exit_code, 2);
  EXPECT_TRUE(run_.cause.is("not-shown"));
}

TEST_F(RunClaims, AStoredRunWithoutAnExamKeepsItsVerdict) {
  run_.coverage.untested = {{.what = "the round failover", .code = "round:failover"}};
  EXPECT_EQ(claim("progress").status, ClaimStatus::not_shown);
  run_.faults.push_back(step("failover#1/pause", "pause", true));
  EXPECT_NE(claim("progress").status, ClaimStatus::not_shown);
  run_.faults.push_back(step("failover#2/partition", "partition", false));
  EXPECT_EQ(claim("progress").status, ClaimStatus::not_shown);
  run_.time_limit = seconds(10);
  EXPECT_NE(claim("progress").status, ClaimStatus::not_shown);
}

TEST_F(RunClaims, OneIsHeldOnlyIfEachOfItsExperimentsIsMet) {
  run_.coverage.exam = {{experiment("all-restart", "durability", Status::met),
                         experiment("all-lose-power", "durability", Status::met)}};
  ExperimentResult& second = run_.coverage.exam->experiments.back();
  EXPECT_EQ(claim("durability").status, ClaimStatus::held);
  EXPECT_EQ(claim("durability").experiments,
            (std::vector<std::string>{"all-restart", "all-lose-power"}));
  for (const char* reporter : {"markdown", "junit"})
    EXPECT_NE(ReporterRegistry::instance()
                  .find("report", reporter)
                  .make(Options{})
                  ->render(run_)
                  .find("Experiments met"),
              std::string::npos)
        << reporter;

  second = experiment("all-lose-power", "durability", Status::left_out);
  EXPECT_EQ(claim("durability").status, ClaimStatus::not_tested);
  EXPECT_EQ(claim("durability").reason, "it was not tried under all-lose-power: WHY; try --ENABLE");
  EXPECT_EQ(run_.exit_code, 0);

  second.status = Status::open;
  EXPECT_EQ(claim("durability").status, ClaimStatus::not_shown);
  EXPECT_EQ(run_.exit_code, 2);
  EXPECT_EQ(run_.sentence,
            "Not decided: the claim durability is not shown: the experiment all-lose-power was not "
            "met: WHY; try --ENABLE.");

  second.status = Status::met;
  run_.final_reads.keys = 0;
  EXPECT_EQ(claim("durability").status, ClaimStatus::not_tested) << "it needs its evidence too";
}

TEST_F(RunClaims, ALinearizableHistoryIsCalledSoAlthoughAnExperimentWasLeftOut) {
  run_.coverage.exam = {{experiment("leader-cut", "linearizability", Status::left_out)}};
  conclude(run_, true);
  EXPECT_TRUE(claim_lines(run_.claims)
                  .back()
                  .starts_with("claims not tested: linearizability (the history is linearizable, "
                               "but it was not tried under leader-cut), "));
}

TEST_F(RunClaims, OneThatTheSystemDoesNotMakeNeedsNoExperimentButAFindingViolatesIt) {
  run_.coverage.exam = {{experiment("all-lose-power", "durability", Status::open)},
                        {{"durability", "it is a cache"}}};
  EXPECT_EQ(claim("durability").status, ClaimStatus::not_applicable);
  EXPECT_EQ(run_.exit_code, 0);
  run_.verdicts.push_back({.checker = "final-reads", .outcome = Outcome::invalid});
  EXPECT_EQ(claim("durability").status, ClaimStatus::violated);
}

TEST_F(RunClaims, GrayFailuresAreTestedOnlyByTheirExperiments) {
  run_.coverage.exam.emplace();
  EXPECT_EQ(claim("gray-failures").status, ClaimStatus::not_tested);
  run_.coverage.exam = {{experiment("disk-hangs", "gray-failures", Status::met)}};
  EXPECT_EQ(claim("gray-failures").status, ClaimStatus::held);
}

// Its only fsync error, on n1 from 4 s to 6 s, had no effect.
class NamedFaults : public RunClaims {
 protected:
  NamedFaults() {
    run_.coverage.exam.emplace();
    run_.faults.push_back(on_n1({.id = "disk#1",
                                 .fault = "disk",
                                 .kind = "fsync-error",
                                 .planned = seconds(4),
                                 .planned_heal = seconds(6),
                                 .due = seconds(4),
                                 .applied = seconds(4),
                                 .healing = seconds(6),
                                 .healed = seconds(6),
                                 .evidence = "0 calls failed"}));
  }

  static FaultRecord on_n1(FaultRecord fault) {
    fault.hit = Value::object({{"nodes", Value::List{"n1"}}});
    return fault;
  }
  FaultRecord& idle() { return run_.faults.at(1); }
  int exit_code_with(const std::string& option) {
    run_.repeat_command = "clew test my.toml " + option + " --seed=1";
    conclude(run_, true);
    return run_.exit_code;
  }
};

TEST_F(NamedFaults, OneThatNeverTakesEffectIsNoPass) {
  for (const char* option :
       {"--nemesis=kill,disk", "'--nemesis=disk:fsync-error:leader'", "--schedule=my.toml"})
    EXPECT_EQ(exit_code_with(option), 2) << option;
  EXPECT_TRUE(run_.cause.ends_with("no disk:fsync-error took effect; disk#1: 0 calls failed"));
  for (const char* option : {"", "--nemesis=all", "--nemesis=swarm", "--nemesis=kill,scenario"})
    EXPECT_EQ(exit_code_with(option), 0) << option;
  run_.coverage.exam.reset();
  EXPECT_EQ(exit_code_with("--nemesis=kill,disk"), 0) << "as an earlier release judged it";
}

TEST_F(NamedFaults, AnotherKindStandsInOnlyIfNoKindWasNamed) {
  run_.faults.push_back(step("disk#2", "disk", true));
  run_.faults.back().kind = "slow-fsync";
  EXPECT_EQ(exit_code_with("--nemesis=disk"), 0);
  EXPECT_EQ(exit_code_with("--nemesis=disk:slow-fsync,disk:fsync-error"), 2);
  EXPECT_EQ(exit_code_with("--schedule=my.toml"), 2);
  idle().id = "errors#1/disk";
  EXPECT_EQ(exit_code_with("--schedule=my.toml"), 0) << "a step of a round";
}

TEST_F(NamedFaults, ATryThatWasCutShortOrNeverCameDoesNotCount) {
  idle().healing = idle().applied + std::chrono::milliseconds(100);
  EXPECT_EQ(exit_code_with("--nemesis=kill,disk"), 0);
  idle().applied = idle().healing = idle().healed = never;
  EXPECT_EQ(exit_code_with("--nemesis=kill,disk"), 0);
}

TEST_F(NamedFaults, TriesOnAStoppedNodeCountOnlyFromTheThirdOn) {
  run_.faults[0] = on_n1(run_.faults[0]);
  run_.faults[0].healed = seconds(7);
  EXPECT_EQ(exit_code_with("--nemesis=kill,disk"), 0);
  run_.faults.resize(4, FaultRecord(idle()));
  EXPECT_EQ(exit_code_with("--nemesis=kill,disk"), 2);
}

TEST_F(RunClaims, EachCheckThatDoesNotPassReachesTheExitCode) {
  for (const char* checker : {"linearizable", "progress", "leaders", "members", "server-health",
                              "crash-states", "final-reads", "somebody's own"}) {
    run_.verdicts.resize(1);
    run_.verdicts.push_back({.checker = checker, .outcome = Outcome::unknown});
    conclude(run_, true);
    EXPECT_EQ(run_.exit_code, 2) << checker;
    run_.verdicts.back().outcome = Outcome::invalid;
    conclude(run_, true);
    EXPECT_EQ(run_.exit_code, 1) << checker;
  }
}

TEST_F(RunClaims, AWaivedClaimIsNotHeldAndTheHeadlineSaysSo) {
  run_.known_issues = {{.fingerprint = "*:panicked:*", .reason = "DB-1"}};
  testing::add_finding(run_, {.checker = "server-health", .anomaly = "panicked"});
  EXPECT_EQ(claim("server-health").status, ClaimStatus::waived);
  EXPECT_EQ(headline(run_).words, "KNOWN ISSUES ONLY");
  run_.verdicts.back().cause = {"unexplained-stop", "another server stopped"};
  EXPECT_EQ(claim("server-health").status, ClaimStatus::not_shown);
  EXPECT_EQ(run_.exit_code, 2);
}

TEST(SearchClaims, DifferentRunsMayMeetTheExperimentsOfAClaim) {
  Exploration search{.is_finished = true, .passed = 5};
  const auto add_run = [&](Status first, Status second) {
    merge_claims(search.claims, {{"progress", ClaimStatus::held, 2}});
    merge_exam(search.exam, Exam{{experiment("leader-cut", "progress", first),
                                  experiment("minority-away", "progress", second)}});
    search = exploration_from_json(exploration_json(search));
    return search.examined_claims().at(0).status;
  };
  EXPECT_EQ(add_run(Status::met, Status::left_out), ClaimStatus::not_tested);
  EXPECT_EQ(add_run(Status::left_out, Status::open), ClaimStatus::not_shown);
  EXPECT_EQ(add_run(Status::left_out, Status::left_out), ClaimStatus::not_shown);
  EXPECT_EQ(search.exit_code(), 2);
  EXPECT_EQ(add_run(Status::open, Status::met), ClaimStatus::held);
  EXPECT_EQ(search.exit_code(), 0);
}

TEST(SearchClaims, OneRunCanShowAClaimAndEachRequiredFaultMustTakeEffect) {
  Exploration search{.is_finished = true, .passed = 5};
  merge_claims(search.claims, {{"progress", ClaimStatus::not_shown}});
  EXPECT_EQ(search.exit_code(), 2);
  merge_claims(search.claims, {{"progress", ClaimStatus::held, 2}});
  merge_claims(search.claims, {{"progress", ClaimStatus::held, 3}});
  EXPECT_EQ(search.claims.at(0).count, 5U);
  EXPECT_EQ(search.exit_code(), 0);
  search.required_faults = {"clock", "kill"};
  search.faults = {{"clock:jump", 1}, {"kill", 0}};
  EXPECT_EQ(search.shortfall(), "no kill took effect; try a longer --budget");
  EXPECT_EQ(search.exit_code(), 2);
}

}  // namespace
}  // namespace clew
