#include "reports/results/headline.h"

#include <gtest/gtest.h>

#include "harness/analysis/assemble.h"
#include "reports/reporter.h"
#include "reports/results/batch.h"
#include "reports/results/fingerprint.h"
#include "reports/results/remarks.h"
#include "reports/results/shown_checks.h"
#include "tests/support/sample_results.h"

namespace clew {
namespace {

std::string rendered(const Results& results, std::string_view reporter) {
  return ReporterRegistry::instance().find("reporter", reporter).make({})->render(results);
}

Results with_failed_gate() {
  Results results = samples::valid();
  results.gates.push_back({.text = "p99<1ms", .name = "p99", .limit = Nanos{1}});
  conclude(results, true);
  return results;
}

Results interrupted() {
  Results results = samples::valid();
  interrupt(results, 130);
  return results;
}

// A verdict of `checker` without a counterexample, beside linearizable answers.
Results with_finding(const std::string& checker, const std::string& reason) {
  Results results = samples::valid();
  results.verdicts.push_back(
      {.checker = checker, .outcome = Outcome::invalid, .reason = reason, .anomaly = "x"});
  conclude(results, true);
  return results;
}

TEST(Headline, OnlyARunThatEndsWith0HasATick) {
  for (const auto& [name, results] : samples::all())
    EXPECT_EQ(headline(results).mark() == "✓", results.exit_code == 0) << name;
  EXPECT_EQ(headline(with_failed_gate()).words, "GATE FAILED");
  EXPECT_EQ(headline(with_failed_gate()).mark(), "✗");
  EXPECT_EQ(headline(interrupted()).words, "INTERRUPTED");
  EXPECT_EQ(headline(interrupted()).mark(), "?");
  EXPECT_EQ(headline(nullptr, 0).stands, Standing::error) << "without results nothing passed";
}

TEST(Headline, IsTheSameInEveryReport) {
  for (const Results& results : {with_failed_gate(), interrupted(), samples::invalid()}) {
    const std::string words = headline(results).words;
    EXPECT_EQ(rendered(results, "markdown")
                  .find("## " + std::string(headline(results).mark()) + " " + words + ":"),
              0U);
    EXPECT_NE(rendered(results, "html").find("</span> " + words + "</h1>"), std::string::npos);
    const std::string text = text_summary(results, {}, false, true);
    EXPECT_EQ(text.find(std::string(headline(results).mark()) + " " + words), 0U) << text;
  }
}

TEST(Headline, AViolationStaysOneHoweverTheRunEnded) {
  Results results = samples::invalid();
  interrupt(results, 130);
  EXPECT_EQ(results.exit_code, 1);
  EXPECT_EQ(headline(results).words, "NOT LINEARIZABLE");
}

TEST(Headline, ADeadClusterIsNamedAsOneAndNoViolationOfLinearizability) {
  const Results results = with_finding("progress", "Writes stopped succeeding");
  EXPECT_EQ(results.exit_code, 1);
  EXPECT_EQ(headline(results).words, "DOES NOT RECOVER");
  EXPECT_TRUE(results.sentence.ends_with(
      ". Writes stopped succeeding. This is not a violation of linearizability: the responses that "
      "arrived are linearizable."))
      << results.sentence;
}

TEST(Headline, WhatIsWrongWithAClusterIsNamedThoughTheAnswersFit) {
  for (const auto& [checker, words] :
       {std::pair{"members", "REPLICAS DIVERGED"}, std::pair{"leaders", "TWO LEADERS IN ONE TERM"},
        std::pair{"revisions", "REVISIONS FIT NO ORDER"}}) {
    const Results results = with_finding(checker, "It is so");
    EXPECT_EQ(results.exit_code, 1);
    EXPECT_EQ(headline(results).words, words);
  }
}

// A stale read where the system promised less than linearizability.
Results with_promise(Outcome kept, bool expected) {
  Results results = samples::invalid();
  results.promise = {Guaranteed::stale_reads, "a read may return the past"};
  results.expects_promised = expected;
  for (Verdict& verdict : results.verdicts)
    if (verdict.outcome == Outcome::invalid)
      verdict.by_promise = {.outcome = kept,
                            .reason = kept == Outcome::valid ? "" : "7 from nowhere"};
  conclude(results, true);
  return results;
}

TEST(Headline, AViolationThatTheModeAllowsIsOneUnlessThePromiseIsAskedFor) {
  const std::string words = "mode promises no more: a read may return the past.";
  const Results strict = with_promise(Outcome::valid, false);
  EXPECT_EQ(strict.exit_code, 1);
  EXPECT_EQ(headline(strict).words, "NOT LINEARIZABLE");
  const Results promised = with_promise(Outcome::valid, true);
  EXPECT_EQ(promised.exit_code, 0);
  EXPECT_EQ(headline(promised).words, "AS PROMISED");
  EXPECT_TRUE(fingerprints(promised).empty()) << "it is no failure";
  for (const Results& results : {strict, promised})
    for (const char* reporter : {"markdown", "html"})
      EXPECT_NE(rendered(results, reporter).find(words), std::string::npos) << reporter;
  EXPECT_NE(text_summary(strict, {}, false, true).find(words), std::string::npos);
}

TEST(Headline, WhoBreaksEvenALesserPromiseFailsHoweverHeIsJudged) {
  for (const bool expected : {false, true}) {
    const Results results = with_promise(Outcome::invalid, expected);
    EXPECT_EQ(results.exit_code, 1);
    EXPECT_NE(results.sentence.find("does not excuse it: 7 from nowhere."), std::string::npos);
  }
  EXPECT_EQ(with_promise(Outcome::unknown, true).exit_code, 2) << "never guessed";
  EXPECT_EQ(with_promise(Outcome::unknown, false).exit_code, 1);
}

TEST(Headline, TheWorstRunOfAMatrixComesFirst) {
  Batch batch;
  const std::vector<Results> all{samples::valid(), with_failed_gate(), samples::unknown(),
                                 samples::invalid()};
  for (const Results& results : all)
    batch.runs.push_back(
        {finished_run(results.exit_code, results), batch.runs.size() + 1, 1, "run"});
  const std::string summary = batch_markdown(batch);
  const auto row = [&](int number) {
    return summary.find("| " + std::to_string(number) + " | run");
  };
  EXPECT_LT(row(4), row(3));
  EXPECT_LT(row(3), row(2));
  EXPECT_LT(row(2), row(1));
  EXPECT_NE(batch_totals_text(batch).find(
                "4 runs: 1 NOT LINEARIZABLE, 1 UNKNOWN, 1 GATE FAILED, 1 LINEARIZABLE"),
            std::string::npos)
      << batch_totals_text(batch);
}

TEST(ShownChecks, APartCountsForItsWholeAndTheWorstVerdictStands) {
  Results results;
  results.verdicts = {{.checker = "progress", .outcome = Outcome::valid},
                      {.checker = "leaders", .outcome = Outcome::valid},
                      {.checker = "rejoin", .outcome = Outcome::invalid},
                      {.checker = "dead-keys", .outcome = Outcome::unknown}};
  const std::vector<ShownCheck> checks = shown_checks(results);
  ASSERT_EQ(checks.size(), 2U);
  EXPECT_EQ(checks[0].name, "progress");
  EXPECT_EQ(checks[0].worst->checker, "rejoin");
  EXPECT_EQ(checks[1].worst->outcome, Outcome::valid);
}

TEST(Remarks, CountTheFindingsOfEachGroup) {
  Results results;
  results.findings = {{.group = "3"}, {.group = "5"}, {.group = "3"}};
  EXPECT_EQ(remarks(results).at(0), "Findings by group: 2 in group 3, 1 in group 5.");
  results.findings = {{}, {}};
  EXPECT_TRUE(remarks(results).empty());
}

}  // namespace
}  // namespace clew
