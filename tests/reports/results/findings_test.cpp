#include "reports/results/findings.h"

#include <gtest/gtest.h>

#include "checkers/oracles/log_quote.h"
#include "checkers/oracles/oracle.h"
#include "harness/checks/replicas/equal_members.h"
#include "harness/records/controls.h"
#include "reports/html/svg.h"
#include "reports/reporter.h"
#include "reports/results/digest.h"
#include "reports/results/lead.h"
#include "reports/results/recovery.h"
#include "reports/results/reigns.h"
#include "reports/results/story.h"
#include "tests/support/findings.h"
#include "tests/support/logged_alarms.h"
#include "tests/support/ruled.h"
#include "tests/support/sample_results.h"

namespace clew {
namespace {

using std::chrono::seconds;

FaultRecord fault_on_n2(const std::string& id, const std::string& kind, int from, int to) {
  return {.id = id,
          .fault = kind,
          .target = "one",
          .applied = seconds(from),
          .healed = seconds(to),
          .hit = Value::object({{"nodes", Value::List{"n2"}}}),
          .verified = true};
}

Results found_between(int good, int symptom, std::vector<FaultRecord> faults) {
  return testing::ruled({.system = "store",
                         .outcome = Outcome::invalid,
                         .verdicts = {{.checker = "leaders",
                                       .outcome = Outcome::invalid,
                                       .anomaly = "two-leaders",
                                       .onset = Onset{seconds(good), seconds(symptom)}}},
                         .faults = std::move(faults)});
}

TEST(Findings, TheWindowHasItsFaultsElectionsAndRestartsAndNoOthers) {
  Results results = found_between(
      10, 14,
      {fault_on_n2("kill#1", "kill", 2, 4), fault_on_n2("pause#1", "pause", 9, 11),
       fault_on_n2("power-loss#1", "power-loss", 11, 12), fault_on_n2("kill#2", "kill", 15, 16)});
  results.leaders = {{"n1", 1, seconds(0), seconds(11)}, {"n3", 2, seconds(13), seconds(20)}};
  results = testing::ruled_anew(results);
  EXPECT_EQ(leading_findings(results).at(0).window.faults,
            (std::vector<std::string>{"pause#1", "power-loss#1"}));
  const std::string text = text_summary(results, {}, false, true);
  EXPECT_NE(text.find("     9.000 s  pause n2 until 11.000 s [pause#1]\n"
                      "    10.000 s  last known to be good\n"
                      "    11.000 s  power-loss n2 until 12.000 s [power-loss#1]\n"
                      "    12.000 s  n2 restarted\n"
                      "    13.000 s  n3 became the leader (term 2)\n"
                      "    14.000 s  first symptom\n"),
            std::string::npos)
      << text;
}

TEST(Findings, NoFaultWasNeededOnlyIfNoneCameBefore) {
  const auto note = [](int from, int to) {
    const Results results = found_between(10, 14, {fault_on_n2("kill#1", "kill", from, to)});
    return without_faults(results, leading_findings(results).at(0));
  };
  EXPECT_TRUE(note(15, 16).starts_with("No fault was needed"));
  EXPECT_EQ(note(2, 4),
            "No fault was seen to be active; the last one before was kill n2 (2.0–4.0 s).");
  EXPECT_EQ(note(9, 11), "");
}

TEST(Findings, OfManyFaultsEveryKindIsNamed) {
  std::vector<FaultRecord> faults;
  faults.reserve(31);
  for (int i = 0; i < 30; ++i)
    faults.push_back(fault_on_n2("pause#" + std::to_string(i), "pause", i, i + 1));
  faults.push_back(fault_on_n2("power-loss#1", "power-loss", 9, 10));
  const std::string text = text_summary(found_between(0, 40, faults), {}, false, true);
  EXPECT_NE(text.find("with 31 faults (pause 30, power-loss 1)"), text.npos) << text;
}

TEST(Findings, ALeaderIsNamedOnlyWhereItIsKnown) {
  const Results results = samples::invalid();  // n1 and n3 both claim to lead from 11 s to 18 s.
  const auto leader = [&](const std::string& node, int second) {
    const auto span = leader_at(results, node, seconds(second), seconds(second));
    return span ? span->node : "";
  };
  EXPECT_EQ(leader("n4", 5), "n1");
  EXPECT_EQ(leader("n1", 14), "n1");
  EXPECT_EQ(leader("n3", 14), "n3");
  EXPECT_EQ(leader("n4", 14), "");
}

TEST(Findings, AReignBeginsWithItsElectionNotWithThePollThatSawIt) {
  using std::chrono::milliseconds;
  Results results = found_between(10, 14, {});
  results.leaders = {{"n1", 4, seconds(0), seconds(14)}, {"n3", 5, seconds(15), seconds(20)}};
  results.findings.clear();
  for (const char* node : {"n3", "n1", "n2"})
    results.findings.push_back(
        {.at = seconds(14), .op = 7, .node = node, .window = {seconds(10), seconds(14)}});
  set_surroundings(results, {{milliseconds(13'996), "election", "n3", 5}});
  EXPECT_EQ(results.findings[0].term, 5);
  EXPECT_EQ(role_sentence(results, results.findings[0]),
            "n3 had won term 5 only 4 ms before the first symptom.");
  EXPECT_EQ(role_sentence(results, results.findings[1]),
            "n1 still claimed to lead term 4, but n3 had won term 5 already 4 ms before the first "
            "symptom.");
  EXPECT_EQ(role_sentence(results, results.findings[2]), "");
}

TEST(Findings, ASentenceNamesAFaultInPlaceOfItsId) {
  const Results results = found_between(
      10, 14, {fault_on_n2("pair#1/cut", "kill", 2, 4), fault_on_n2("after", "pause", 5, 6)});
  EXPECT_EQ(with_fault_labels(results, "pair#1/cut, after pair#1/cut-2"),
            "kill n2 at 2.000 s, after pair#1/cut-2");
}

TEST(Findings, ALabelNamesEachSideOfACutOnce) {
  FaultRecord cut = fault_on_n2("cut", "partition", 2, 4);
  const Value pair = Value::List{"n1", "n3"}, alone = Value::List{Value("n2")};
  cut.hit = Value::object({{"views", Value::List{pair, alone, pair}}});
  EXPECT_EQ(fault_label(cut), "partition {n1,n3}|{n2}");
}

TEST(Findings, ALabelHasABarOnlyBetweenNodesThatAreCutOff) {
  FaultRecord cut = fault_on_n2("cut", "partition", 2, 4);
  const Value n1 = Value::List{Value("n1")}, n2 = Value::List{Value("n2")},
              n3 = Value::List{Value("n3")};
  cut.hit = Value::object({{"cut", Value::List{n3, n1, n2}}});
  EXPECT_EQ(fault_label(cut), "partition {n3}|{n2} bridged by n1");
  const Value left = Value::List{"n1", "n2"}, right = Value::List{"n2", "n3"};
  cut.hit = Value::object({{"views", Value::List{left, right}}});
  EXPECT_EQ(fault_label(cut), "partition views {n1,n2} {n2,n3}");
}

TEST(Findings, TheHeadlineNamesTheFaultsInForceFirst) {
  Results results = found_between(
      10, 14,
      {fault_on_n2("power-loss#1", "power-loss", 9, 11), fault_on_n2("clock#1", "clock", 13, 16)});
  results.verdicts[0].onset->node = "n2";
  results = testing::ruled_anew(results);
  EXPECT_EQ(leading_findings(results).at(0).headline,
            "Two leaders on n2 at 14.000 s, during clock n2 (13.0–16.0 s), after power-loss n2 "
            "(9.0–11.0 s)");
}

TEST(Findings, AStallHasTheFaultThatFollowsTheLastSuccess) {
  Results results = found_between(
      2, 2, {fault_on_n2("kill#1", "kill", 2, 70), fault_on_n2("pause#1", "pause", 30, 40)});
  results.faults[0].applied += std::chrono::milliseconds(21);
  results = testing::ruled_anew(results);
  EXPECT_TRUE(faults_of(results, leading_findings(results).at(0)).empty())
      << "it is too late for an election";
  results.verdicts[0].checker = "progress";
  results.verdicts[0].anomaly = "no-progress";
  results = testing::ruled_anew(results);
  const RuledFinding stall = leading_findings(results).at(0);
  EXPECT_EQ(stall.headline, "No progress at 2.000 s, during kill n2 (2.0–70.0 s)");
  EXPECT_EQ(chronology(results, stall).back().at, results.faults[0].applied);
}

TEST(Findings, NoReportLeadsWithAWaivedFinding) {
  Results results = samples::invalid();
  results.known_issues = {{.fingerprint = "*:stale-read:*", .reason = "known"}};
  results = testing::ruled_anew(results);
  const RuledFinding first = leading_findings(results).at(0);
  EXPECT_EQ(first.key, "k20");
  const auto junit = ReporterRegistry::instance().find("report", "junit").make(Options{});
  EXPECT_NE(junit->render(results).find("message=\"" + first.headline), std::string::npos);
  EXPECT_TRUE(lead_sentence(results).starts_with(first.sentence));
  EXPECT_EQ(brief_summary(results, "run", false, true).find("write 8 ②"), std::string::npos);
}

TEST(Findings, AControlSaysThatClewFalsifiedItsReads) {
  Results results = samples::invalid();
  results.workload = replayed_reads_workload;
  results = testing::ruled_anew(results);
  EXPECT_TRUE(leading_findings(results).at(0).headline.ends_with("clew falsified reads"));
  EXPECT_NE(lead_sentence(results).find("nothing against the system"), std::string::npos);
}

TEST(Findings, ACheckOfLinearizabilityIsNotSaidToLeaveItIntact) {
  Results results = found_between(10, 14, {});
  results.ops.ok = 1;
  results.verdicts.push_back({.checker = "linearizable"});
  EXPECT_NE(violation_sentence(results).find("not a violation of"), std::string::npos);
  results.verdicts[0].checker = "key-history";
  results = testing::ruled_anew(results);
  EXPECT_EQ(violation_sentence(results).find("not a violation of"), std::string::npos);
}

TEST(Findings, ANodeThatNeverRejoinsHasNoTimeOfRecovery) {
  Results results = samples::valid();
  EXPECT_TRUE(digest_of(results).recovered);
  results.findings = {{.checker = "rejoin", .anomaly = "no-rejoin", .node = "n3"}};
  EXPECT_FALSE(digest_of(results).recovered);
  EXPECT_EQ(recovery_text(slowest_recovery(results).value()), "n3 did not recover");
}

TEST(Findings, TwoStepsThatComeToTheSameFaultAreNamedOnce) {
  const Results results = found_between(
      10, 14, {fault_on_n2("pair#1/a", "pause", 11, 12), fault_on_n2("pair#1/b", "pause", 11, 13)});
  const RuledFinding finding = leading_findings(results).at(0);
  EXPECT_EQ(finding.headline, "Two leaders at 14.000 s, after pause n2 (11.0–13.0 s)");
  const std::vector<WindowLine> lines = chronology(results, finding);
  ASSERT_EQ(lines.size(), 3U);
  EXPECT_EQ(lines[1].text, "pause n2 until 13.000 s, in the scenario pair");
}

TEST(Findings, TheElectionThatIsTheSymptomIsInTheWindow) {
  RuledFinding finding{.at = seconds(14), .node = "n2", .window = {seconds(10), seconds(14)}};
  add_surroundings(finding, {}, {{seconds(14) + Nanos(2000), "election", "n2", 5}});
  EXPECT_EQ(finding.window.events.size(), 1U);
}

TEST(Findings, TwoLeadersHaveTheTimeOfTheSecondElection) {
  RunEvidence run{
      .leaders = {{"n1", 4, seconds(1), seconds(9)}, {"n2", 6, seconds(20), seconds(21)}},
      .elected_words = " won term "};
  run.read_logs = [](const LogSkimmer& /*wanted*/, const RunEvidence::LogReader& read) {
    read("n2", "b won term 5");
    read("n3", "c won term 5");
  };
  const auto onset = [&] {
    return oracle_named("leaders")->check({}, run).value_or(Verdict{}).onset.value_or(Onset{});
  };
  EXPECT_EQ(onset().first_symptom, seconds(20)) << "without timestamps, the next term bounds it";
  run.logged_at = [](const std::string& node, const std::string& /*line*/) -> Nanos {
    return seconds(node == "n2" ? 14 : 12);
  };
  EXPECT_EQ(onset().first_symptom, seconds(14));
  EXPECT_EQ(onset().node, "n2");
  EXPECT_EQ(onset().last_good, seconds(9));
}

TEST(Findings, DivergenceBeginsAfterTheLastAgreementBeforeIt) {
  std::vector<SeenState> seen;
  for (const int second : {2, 4, 6, 8})
    for (const std::string node : {"n1", "n2"})
      seen.push_back(
          {seconds(second), node, second == 6, {second, 0, second == 6 ? node : "same"}});
  const Onset onset = judge_members(seen, {}).value_or(Verdict{}).onset.value_or(Onset{});
  EXPECT_EQ(onset.last_good, seconds(4));
  EXPECT_EQ(onset.first_symptom, seconds(6));
  EXPECT_EQ(onset.node, "");
  seen.push_back({seconds(6), "n3", true, {6, 0, "n1"}});
  EXPECT_EQ(judge_members(seen, {}).value_or(Verdict{}).onset.value_or(Onset{}).node, "n2");
}

TEST(Findings, ThePageFoldsFaultsByScenarioAndKeepsTheirColours) {
  std::vector<FaultRecord> faults;
  faults.reserve(12);
  for (int i = 0; i < 12; ++i)
    faults.push_back(fault_on_n2((i < 6 ? "early#1/" : "late#1/") + std::to_string(i),
                                 i < 6 ? "kill" : "pause", i, i + 1));
  const auto html = ReporterRegistry::instance().find("report", "html").make(Options{});
  const std::string page = html->render(found_between(10, 14, faults));
  EXPECT_NE(page.find("early#1, 0.0–6.0 s: 6 of 6 faults took effect (kill)</summary>"),
            std::string::npos);
  EXPECT_NE(page.find("(pause) <span class=\"cross\">"), std::string::npos);
  EXPECT_EQ(page.find("&quot;nodes&quot;"), std::string::npos);
  const std::string alone = html->render(found_between(10, 14, {faults.back()}));
  const auto draws = [](const std::string& text, std::string_view kind) {
    return text.find("fill=\"" + std::string(fault_paint(kind).fill)) != std::string::npos;
  };
  EXPECT_TRUE(draws(page, "pause") && draws(alone, "pause"));
  EXPECT_TRUE(draws(page, "kill") && !draws(alone, "kill"));
}

TEST(Findings, TheCauseNamesTheNodeAndWhatLastHappenedToIt) {
  Results results = found_between(10, 14, {fault_on_n2("power-loss#1", "power-loss", 2, 4)});
  results.faults[0].evidence = "16 pages lost";
  results.verdicts[0].onset->node = "n2";
  results = testing::ruled_anew(results);
  results.options = "--no-fsync";
  const std::string page =
      ReporterRegistry::instance().find("report", "html").make(Options{})->render(results);
  for (const std::string& text :
       {brief_summary(results, "run", false, true), page.substr(0, page.find("Key figures"))})
    for (const char* part : {"Two leaders on n2 at 14.000 s, after power-loss n2", "--no-fsync",
                             "16 pages lost", "n2 restarted"})
      EXPECT_NE(text.find(part), text.npos) << part;
}

TEST(Findings, ADrawingNamesTheFaultsThatItOmits) {
  const auto html = ReporterRegistry::instance().find("report", "html").make(Options{});
  EXPECT_NE(html->render(samples::invalid()).find("The drawing omits 1 fault: partition"),
            std::string::npos);
}

TEST(Findings, AStructuredPanicIsQuotedOnceByItsMessage) {
  testing::LoggedAlarms health(
      std::vector<Alarm>{{.text = R"("level":"panic")", .anomaly = "panicked"}});
  for (const char* node : {"n1", "n2"})
    health.hear(node, R"({"level":"panic","caller":")" + std::string(300, 'x') +
                          R"(","msg":"no \"log\"","error":"gone"})");
  Results results{.system = "store", .outcome = Outcome::invalid, .verdicts = {health.verdict({})}};
  results.sentence = results.verdicts[0].reason + ".";
  const std::string text = brief_summary(results, "run", false, true);
  EXPECT_NE(text.find("n1 reported 'no \"log\": gone'"), text.npos) << text;
  EXPECT_EQ(text.find("gone"), text.rfind("gone")) << text;
  EXPECT_EQ(with_readable_log(R"(saying '{"msg":"bad","stack":"a.b')"), "saying 'bad'");
  EXPECT_EQ(with_readable_log(R"({"a":{"msg":"inner"}})"), R"({"a":{"msg":"inner"}})");
}

}  // namespace
}  // namespace clew
