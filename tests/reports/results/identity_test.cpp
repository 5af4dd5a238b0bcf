// What counts as the same failure.

#include <gtest/gtest.h>

#include "reports/exploration/exploration.h"
#include "reports/results/causes.h"
#include "reports/results/circumstances.h"
#include "reports/results/defects.h"
#include "reports/results/waivers.h"
#include "tests/support/findings.h"

namespace clew {
namespace {

struct Seen {
  std::string checker, anomaly;
  std::string text{}, diagnosis{};
};

const Seen stall{"rejoin", "no-rejoin"}, old_revision{"revisions", "revision-going-back"};
const Seen missed{"linearizable", "non-monotonic-read"};
const Seen lost{"linearizable", "stale-read", "", "lost-write"};
const Seen stale{"linearizable", "stale-read", "", "stale-read"};

Seen panic(const std::string& text) { return {"server-health", "panicked", text}; }

// In the order of their times.
Results failing_with(const std::vector<Seen>& all) {
  Results results{.system = "my", .workload = "register"};
  results.outcome = Outcome::invalid;
  for (const Seen& seen : all) {
    const Nanos at = std::chrono::seconds(std::ssize(results.findings));
    Verdict verdict{.checker = seen.checker, .outcome = Outcome::invalid, .anomaly = seen.anomaly};
    if (seen.checker == "linearizable")
      verdict.counterexamples.emplace_back().anomaly = seen.anomaly;
    results.verdicts.push_back(verdict);
    results.findings.push_back({.checker = seen.checker,
                                .anomaly = seen.anomaly,
                                .diagnosis = seen.diagnosis,
                                .at = at,
                                .check = results.findings.size(),
                                .signature = {.text = seen.text}});
  }
  return testing::ruled(results);
}

Results waiving(const std::vector<KnownIssue>& issues, Results results) {
  waive(results, results.known_issues = issues);
  return results;
}

bool are_alike(const std::vector<Seen>& one, const std::vector<Seen>& other) {
  const bool alike = fail_alike(failing_with(one), failing_with(other));
  EXPECT_EQ(fail_alike(failing_with(other), failing_with(one)), alike);
  return alike;
}

TEST(SameFailure, ASearchKeepsWrongReadsApartByTheirCircumstances) {
  using std::chrono::seconds;
  Results run = failing_with({stale});
  run.findings[0].at = seconds(20);
  run.findings[0].node = "n1";
  run.findings[0].op = 1;
  const auto fault = [](const char* name, const char* node, int at) {
    return FaultRecord{.fault = name,
                       .applied = seconds(at),
                       .healing = seconds(at),
                       .healed = seconds(at),
                       .hit = Value::object({{"nodes", Value::List{node}}})};
  };
  run.faults = {fault("kill", "n1", 5), fault("kill", "n2", 19), fault("wipe", "n2", 21)};
  EXPECT_EQ(circumstances_of(run), "");
  run.leaders = {{"n1", 1, seconds(0), seconds(20)}, {"n2", 2, seconds(18), seconds(20)}};
  EXPECT_EQ(circumstances_of(run), "at a deposed leader");
  run.leaders = {{"n2", 1, seconds(0), seconds(17)},
                 {"n1", 2, std::chrono::milliseconds(20'500), seconds(22)}};
  EXPECT_EQ(circumstances_of(run), "at a new leader") << "which a poll saw only later";
  run.faults = {fault("kill", "n1", 19), fault("wipe", "n2", 18)};
  EXPECT_EQ(circumstances_of(run), "at a restarted node, after a membership change");

  Exploration all{.findings = {{.results = run, .circumstances = "at a new leader"}}};
  merge(all, Exploration(all));
  merge(all, {.findings = {{.results = run}}});
  ASSERT_EQ(all.findings.size(), 2U);
  EXPECT_EQ(exploration_from_json(exploration_json(all)).findings[0].circumstances,
            "at a new leader");
}

TEST(SameFailure, ASharedConsequenceIsNotEnough) {
  EXPECT_FALSE(are_alike({panic("bad CRC"), stall}, {stall}));
  EXPECT_FALSE(are_alike({lost, stall}, {stall}));
  EXPECT_TRUE(are_alike({panic("bad CRC"), stall}, {panic("bad CRC")}));
  EXPECT_TRUE(are_alike({panic("bad CRC"), stall}, {stall, panic("bad CRC")}));
}

TEST(SameFailure, TheServersWordsTellPanicsApart) {
  EXPECT_TRUE(are_alike({panic("lease 7 is gone")}, {panic("lease 81 is gone")}));
  EXPECT_FALSE(are_alike({panic("lease 7 is gone")}, {panic("queue 7 is gone")}));
  EXPECT_FALSE(are_alike({panic("fatal, code 40486")}, {panic("fatal, code 50853")}));
}

TEST(SameFailure, ACrashBeforeTheLoadIsNamedAfterItsReportToo) {
  Results results = failing_with({{"crashes", "crashed", "bad CRC; SIGABRT"}, panic("bad CRC")});
  results.findings[1].at = never;
  rule_findings(results);
  EXPECT_EQ(identity_of(results).name, "panicked: bad CRC");
  EXPECT_TRUE(later_failures(results).empty());
}

TEST(SameFailure, WrongDataMayShowInAnyCheckFirst) {
  EXPECT_TRUE(are_alike({old_revision, lost}, {lost}));
  EXPECT_TRUE(are_alike({missed}, {lost}));
  EXPECT_FALSE(are_alike({stale}, {lost}));
}

TEST(SameFailure, AWaivedViolationDoesNotNameTheRun) {
  const Results results =
      waiving({{.fingerprint = "*", .text = "known"}}, failing_with({panic("known"), stall}));
  EXPECT_EQ(identity_of(results).name, "no-rejoin");
}

TEST(Waivers, OnlyAMissingDiagnosisIsWorthAWholeRun) {
  const auto is_worth = [](const Results& results) {
    return may_be_waived_in_full(
        waiving({{.fingerprint = "*", .diagnosis = "stale-read"}}, results));
  };
  EXPECT_TRUE(is_worth(failing_with({missed})));
  EXPECT_FALSE(is_worth(failing_with({lost})));
  EXPECT_FALSE(is_worth(failing_with({missed, panic("bad CRC")})));
  EXPECT_FALSE(may_be_waived_in_full(failing_with({missed})));
}

using Names = std::vector<std::string>;

Names later_names(const Results& results) {
  Names names;
  for (const Results& it : later_failures(testing::ruled(results)))
    names.push_back(identity_of(it).name);
  return names;
}

Names defects_of(const Results& results) {
  Names names;
  for (const RuledFinding& it : leading_findings(testing::ruled(results)))
    names.push_back(defect_sentence(it).substr(0, 18));
  return names;
}

TEST(Defects, WrongDataAndTheStallsAfterItAreOneAndEachCrashIsAnother) {
  const Results results =
      failing_with({old_revision, lost, stall, panic("bad CRC"), panic("no log")});
  const std::vector<RuledFinding> leading = leading_findings(results);
  ASSERT_EQ(leading.size(), 3U);
  EXPECT_EQ(leading[0].name, "lost write");
  EXPECT_EQ(other_symptoms(results, leading[0]).size(), 2U);
  EXPECT_EQ(defect_sentence(leading[2]), "Panicked: no log.");
  EXPECT_EQ(leading_findings(results_from_json(results_to_json(results))).size(), 3U);
}

TEST(Defects, AFailedStartWithTheWordsOfACopyStandsForBoth) {
  const Seen copy{"crash-states", "cannot-restart",
                  "cannot load /a/1.key: cut short; exited with 1"};
  Seen real{"incidents", "exited", "cannot load /b/2.key: cut short; exited with 1"};
  EXPECT_EQ(defects_of(failing_with({copy, real, stall})), Names{"Exited: cannot loa"});
  real.text = "==> Cannot start: /b/2.k...; cannot load /b/2.k...; exited with 1";
  EXPECT_EQ(defects_of(failing_with({copy, real, stall})).size(), 1U);
  real.text = "no quorum file; exited with 1";
  EXPECT_EQ(defects_of(failing_with({copy, real, stall})).size(), 2U);
}

TEST(Defects, AWaivedCrashHidesNoStall) {
  const Results results =
      waiving({{.fingerprint = "*", .text = "known"}}, failing_with({panic("known"), stall}));
  ASSERT_EQ(leading_findings(results).size(), 2U);
  EXPECT_EQ(leading_findings(results).front().anomaly, "no-rejoin");
}

TEST(SameFailure, ACodeFarIntoTheMessageTellsCrashesApart) {
  const auto with = [](const char* code) {
    return panic(std::string("in main.c: the library has stopped for good, code ") + code);
  };
  EXPECT_TRUE(are_alike({with("7")}, {with("7")}));
  EXPECT_FALSE(are_alike({with("7")}, {with("12")}));
}

TEST(RulingOfHistories, LostWritesAreUnknownAfterLyingFsyncsOnAMajorityExceptInAControl) {
  const auto violations_after = [](const char* id, Value::List nodes, int power_lost) {
    Results results = failing_with({lost});
    results.nodes = {"n1", "n2", "n3"};
    results.findings[0].at = std::chrono::seconds(5);
    const Value hit = Value::object({{"nodes", std::move(nodes)}});
    const Nanos loss = std::chrono::seconds(power_lost);
    results.faults = {{.id = id,
                       .fault = "disk",
                       .kind = "lying-fsync",
                       .applied = Nanos{1},
                       .hit = hit,
                       .verified = true},
                      {.id = "power",
                       .fault = "power-loss",
                       .applied = loss,
                       .healed = loss,
                       .hit = hit,
                       .verified = true}};
    rule_findings(results);
    EXPECT_EQ(results.findings.empty(), results.verdicts[0].cause.is("after-corruption"));
    return results.findings.size();
  };
  EXPECT_EQ(violations_after("lie", {"n1", "n2"}, 2), 0U);
  EXPECT_EQ(violations_after("control", {"n1", "n2"}, 2), 1U);
  EXPECT_EQ(violations_after("lie", {"n1"}, 2), 1U);
  EXPECT_EQ(violations_after("lie", {"n1", "n2"}, 9), 1U);
}

TEST(LaterFailures, AreOtherCrashesAndWrongDataButNoStalls) {
  EXPECT_EQ(later_names(failing_with({panic("bad CRC"), stall, panic("no log"), lost})),
            (Names{"panicked: no log", "lost-write"}));
  EXPECT_EQ(later_names(failing_with({lost, panic("no log")})), Names{"panicked: no log"});
  EXPECT_EQ(later_names(failing_with({old_revision, lost, stall})), Names{});

  Results waived = failing_with({panic("bad CRC"), panic("no log"), lost});
  waived.known_issues = {{.fingerprint = "*", .text = "no log"},
                         {.fingerprint = "*", .diagnosis = "lost-write"}};
  EXPECT_EQ(later_names(waived), Names{});
}

TEST(LaterFailures, AreNotTheFurtherSignsOfOneCrash) {
  Results results =
      failing_with({panic("bad CRC"), panic("core dump"), {"crashes", "crashed", "SIGABRT"}});
  results.findings[1].at = std::chrono::milliseconds(5);
  EXPECT_EQ(later_names(results), Names{});
  results.findings[2].node = "n2";
  EXPECT_EQ(later_names(results), Names{"crashed: SIGABRT"});
}

TEST(LaterFailures, AStructuredLineIsNamedByItsMessageAndItsPanicIsNoOtherFailure) {
  Results results =
      failing_with({panic(R"({"level":"panic","ts":"12:01","msg":"lease 7 is gone"})"),
                    panic("panic: lease 8 is gone"), panic("panic: no log")});
  for (std::size_t index = 1; index < results.verdicts.size(); ++index)
    results.findings[index].at = index * std::chrono::seconds(20);
  EXPECT_EQ(identity_of(results).name, "panicked: lease * is gone");
  EXPECT_EQ(later_names(results), Names{"panicked: panic: no log"});
}

TEST(LaterFailures, GiveWayToAShardThatSawThemFirst) {
  const Results later = later_failures(failing_with({panic("bad CRC"), lost})).at(0);
  Exploration all{.findings = {{.results = later, .follows = "panicked: bad CRC"}}};
  EXPECT_EQ(exploration_from_json(exploration_json(all)).findings[0].follows, "panicked: bad CRC");
  merge(all, {.findings = {{.results = failing_with({lost}), .faults = 9}}});
  ASSERT_EQ(all.findings.size(), 1U);
  EXPECT_EQ(all.findings[0].follows, "");
}

TEST(SameFailure, ShardsAreMergedAsOneSearchGroups) {
  const auto findings_of = [](const std::vector<Seen>& one, const std::vector<Seen>& other) {
    Exploration all{.findings = {{.cause = "one", .results = failing_with(one)}}};
    merge(all, {.findings = {{.cause = "other", .results = failing_with(other)}}});
    return all.findings.size();
  };
  EXPECT_EQ(findings_of({old_revision, lost}, {lost}), 1U);
  EXPECT_EQ(findings_of({lost}, {missed}), 1U);
  EXPECT_EQ(findings_of({missed}, {lost}), 2U) << "a lost write is not filed under a milder name";
  EXPECT_EQ(findings_of({lost, stall}, {stall}), 2U);
}

TEST(SearchGaps, OneThatOnlySomeRunsHadIsNotListedAsUntested) {
  const Untested everywhere{"crash states"}, once{"a successful delete"};
  Exploration shard, all;
  merge_gaps(shard, {everywhere, once});
  merge_gaps(shard, {everywhere});
  for (int i = 0; i < 2; ++i) merge(all, exploration_from_json(exploration_json(shard)));
  EXPECT_EQ(gaps_of_all_runs(all), std::vector{everywhere});
  EXPECT_EQ(partial_gaps(all).at(0).gap, once);
  EXPECT_EQ(partial_gaps(all).at(0).runs, 2U);
}

}  // namespace
}  // namespace clew
