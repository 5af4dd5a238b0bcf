// The same first symptom gets its diagnosis from what follows it.

#include <gtest/gtest.h>

#include "harness/analysis/analysis.h"
#include "harness/defaults.h"
#include "reports/reporter.h"
#include "reports/results/causes.h"
#include "reports/results/defects.h"
#include "reports/results/fingerprint.h"
#include "reports/results/waivers.h"
#include "tests/support/findings.h"

namespace clew {
namespace {

// Operations one after the other, 10 ms apart, on three nodes.
class Diagnosis : public ::testing::Test {
 protected:
  void op(const std::string& node, const std::string& f, const Value& value, Kind end = Kind::ok,
          const std::string& key = "k") {
    for (const Kind kind : {Kind::invoke, end}) {
      const auto index = static_cast<std::int64_t>(ops_.size());
      ops_.push_back({.index = index,
                      .time = index * std::chrono::milliseconds(5),
                      .process = index / 2,
                      .kind = kind,
                      .f = f,
                      .key = key,
                      .value = f == "read" && kind == Kind::invoke ? Value() : value,
                      .node = node});
    }
  }
  void read_everywhere(const Value& value, const std::string& key = "k") {
    for (const char* node : {"n1", "n2", "n3"}) op(node, "read", value, Kind::ok, key);
  }
  // Every node shows a new write of another key.
  void all_catch_up(const std::string& f = "write", const Value& read = 1) {
    op("n2", f, 1, Kind::ok, "other");
    read_everywhere(read, "other");
  }
  void restart_all() {
    const Nanos now = ops_.back().time + Nanos(1);
    faults_.push_back({.id = "kill#1",
                       .fault = "kill",
                       .applied = now,
                       .healed = now,
                       .hit = Value::object({{"nodes", Value::List{"n1", "n2", "n3"}}}),
                       .verified = true});
  }
  // n3 misses the second of two writes.
  void old_value_is_read() {
    op("n1", "write", 1);
    op("n1", "write", 2);
    op("n3", "read", 1);
  }
  void count_is_short() {
    for (int i = 0; i < 3; ++i) op("n1", "increment", 1);
    op("n3", "read", 1);
  }

  void refuse_at(std::initializer_list<const char*> standbys) {
    for (const char* node : standbys) op(node, "read", {}, Kind::fail);
  }
  // n1 and n2 write in turn. Then n2 alone serves, and has its own writes, and perhaps those of n1.
  void two_nodes_write(bool n2_shows) {
    for (int i = 0; i < 4; ++i) {
      op("n1", "write", 1, Kind::ok, "a" + std::to_string(i));
      op("n2", "write", 1, Kind::ok, "b" + std::to_string(i));
      refuse_at({"n3"});
    }
    for (int i = 0; i < 4; ++i) {
      op("n2", "read", 1, Kind::ok, "b" + std::to_string(i));
      op("n2", "read", n2_shows ? Value(1) : Value(), Kind::ok, "a" + std::to_string(i));
      refuse_at({"n1", "n3"});
    }
  }
  void add_fault(FaultRecord fault) { faults_.push_back(std::move(fault)); }
  void is_seen_to_lead(const std::string& node) {
    leaders_.push_back({node, 1, Nanos{0}, std::chrono::seconds(9)});
  }
  void have_no_leader() { is_leaderless_ = true; }

  // Returns the diagnosis of the first finding.
  std::string check(const std::string& workload = "register") {
    results_ = {.system = "store",
                .nodes = {"n1", "n2", "n3"},
                .faults = faults_,
                .leaders = leaders_,
                .is_leaderless = is_leaderless_};
    const auto& entry = WorkloadRegistry::instance().find("workload", workload);
    analyze_history(results_, History(ops_), *entry.make(defaults_of(entry.options)), {});
    return results_.findings.at(0).diagnosis;
  }
  std::string title() const {
    const std::string sentence = leading_findings(results_).at(0).sentence;
    return sentence.substr(0, sentence.find(" on key"));
  }
  bool is_waived_as(const std::string& diagnosis, const std::string& fingerprint = "store:*") {
    check();
    results_.known_issues = {{.fingerprint = fingerprint, .diagnosis = diagnosis}};
    return is_waived(results_from_json(results_to_json(testing::ruled(results_))));
  }
  // More keys than get a counterexample.
  void many_stale_reads() {
    for (int i = 0; i < 12; ++i) {
      const std::string key = "a" + std::to_string(i);
      for (const int value : {1, 2}) op("n1", "write", value, Kind::ok, key);
      op("n3", "read", 1, Kind::ok, key);
      read_everywhere(2, key);
    }
  }
  const Results& results() const { return results_; }
  LostWrites lost() const { return results_.lost_writes.value_or(LostWrites{.lost = 999}); }

 private:
  std::vector<Op> ops_;
  std::vector<FaultRecord> faults_;
  std::vector<LeaderSpan> leaders_;
  bool is_leaderless_ = false;
  Results results_;
};

TEST_F(Diagnosis, WithoutLaterReadsNothingIsClaimed) {
  old_value_is_read();
  EXPECT_EQ(check(), "");
  EXPECT_EQ(title(), "Stale read");
  EXPECT_EQ(lost().lost, 0U);
  EXPECT_EQ(lost().unconfirmed, 1U);
}

TEST_F(Diagnosis, AMissOnEveryNodeIsNoLossWhileAllMayBeBehind) {
  old_value_is_read();
  read_everywhere(1);
  EXPECT_EQ(check(), "");
  EXPECT_EQ(lost().lost, 0U);
}

TEST_F(Diagnosis, RestartedNodesMayBeBehindAgainAndTheFirstMissIsTheSymptom) {
  old_value_is_read();
  all_catch_up();
  restart_all();
  read_everywhere(1);
  EXPECT_EQ(check(), "");
  EXPECT_EQ(lost().lost, 0U);
  EXPECT_EQ(results().findings.at(0).at, std::chrono::milliseconds(25));
  EXPECT_EQ(results().findings.at(0).window.from, std::chrono::milliseconds(10));
}

TEST_F(Diagnosis, AWriteThatAppearsLaterWasAStaleRead) {
  old_value_is_read();
  op("n1", "read", 2);
  EXPECT_EQ(check(), "");
  EXPECT_EQ(title(), "Stale read");
  op("n3", "read", 2);
  EXPECT_EQ(check(), "stale-read");
  EXPECT_EQ(title(), "Stale read");
  EXPECT_EQ(lost().lost + lost().unconfirmed, 0U);
}

TEST_F(Diagnosis, WritesThatUpToDateNodesMissAreLostAndTheFingerprintStays) {
  op("n1", "write", 1);
  op("n1", "write", 2);
  op("n1", "cas", Value::List{2, 3});
  op("n1", "read", 3);
  op("n3", "read", 1);
  all_catch_up();
  read_everywhere(1);
  EXPECT_EQ(check(), "lost-write");
  EXPECT_EQ(title(), "Lost write");
  EXPECT_EQ(lost().lost, 2U);
  EXPECT_EQ(lost().acknowledged, 4U);
  EXPECT_EQ(lost().keys, 1U);
  EXPECT_EQ(fingerprints(results()),
            std::vector<std::string>{"store:-:cas-register:stale-read:quiet"});
  const Results stored = results_from_json(results_to_json(results()));
  EXPECT_EQ(stored.findings.at(0).diagnosis, "lost-write");
  EXPECT_EQ(stored.findings.at(0).window.to, results().findings.at(0).at);
}

TEST_F(Diagnosis, ACasOnTheOldValueThatOthersSeeProvesTheLoss) {
  old_value_is_read();
  op("n3", "cas", Value::List{1, 5});
  EXPECT_EQ(check(), "");
  op("n2", "read", 5);
  EXPECT_EQ(check(), "lost-write");
}

TEST_F(Diagnosis, OneUpToDateNodeThatMissesAWriteHasDiverged) {
  old_value_is_read();
  all_catch_up();
  op("n1", "read", 2);
  op("n3", "read", 1);
  EXPECT_EQ(check(), "replica-divergence");
  EXPECT_EQ(lost().lost, 0U);
}

TEST_F(Diagnosis, APendingWriteThatComesBackWasAppliedTwice) {
  op("n1", "write", 1, Kind::info);
  op("n2", "read", 1);
  op("n2", "write", 2);
  op("n3", "read", 1);
  all_catch_up();
  read_everywhere(1);
  EXPECT_EQ(check(), "applied-twice");
  EXPECT_EQ(lost().lost, 0U);
}

TEST_F(Diagnosis, AValueThatWasNeverAcknowledgedAndVanishesWasADirtyRead) {
  op("n1", "write", 1);
  op("n1", "write", 2, Kind::info);
  op("n1", "read", 2);
  op("n3", "read", 1);
  all_catch_up();
  read_everywhere(1);
  EXPECT_EQ(check(), "dirty-read");
  EXPECT_EQ(lost().lost, 0U);
}

TEST_F(Diagnosis, AFailedWriteIsADirtyReadUnlessOneNodeKeepsIt) {
  op("n1", "write", 1);
  op("n1", "write", 2, Kind::fail);
  op("n3", "read", 2);
  EXPECT_EQ(check(), "dirty-read");
  all_catch_up();
  op("n1", "read", 1);
  op("n3", "read", 2);
  EXPECT_EQ(check(), "replica-divergence");
}

TEST_F(Diagnosis, TwoSidesThatTakeWritesAtOnceAreASplitBrain) {
  op("n1", "write", 1);
  for (int i = 2; i < 6; ++i) {
    op("n1", "write", i);
    op("n2", "write", i, Kind::ok, "majority");
    op("n3", "read", i, Kind::ok, "majority");
  }
  op("n3", "read", 1);
  all_catch_up();
  read_everywhere(1);
  EXPECT_EQ(check(), "split-brain");
  EXPECT_EQ(lost().lost, 4U);
}

TEST_F(Diagnosis, TwoPrimariesAreASplitBrainWhereStandbysRefuseEverything) {
  add_fault({.id = "pause#1",
             .fault = "pause",
             .parameters = {{"first-process", "true"}},
             .applied = Nanos{0},
             .healed = std::chrono::seconds(1),
             .hit = Value::object({{"nodes", Value::List{"n1"}}}),
             .verified = true});
  two_nodes_write(false);
  EXPECT_EQ(check(), "split-brain");
  EXPECT_EQ(lost().lost, 4U);
  const Results stored = results_from_json(results_to_json(results()));
  const RuledFinding finding = leading_findings(stored).at(0);
  const SplitBrain split = finding.split_brain.value();
  EXPECT_EQ(split.loser.nodes, std::vector<std::string>{"n1"});
  EXPECT_EQ(split.winner.nodes, std::vector<std::string>{"n2"});
  EXPECT_TRUE(finding.headline.starts_with("Split brain on n2 at ")) << finding.headline;
  EXPECT_TRUE(
      finding.headline.ends_with(": two primaries took writes for 85 ms, during pause of the first "
                                 "process of n1 (0.0–1.0 s)"));
  const std::string sides =
      "From 0.010 s to 0.095 s, n1 acknowledged 3 writes while n2 acknowledged 3. At least 3 of";
  EXPECT_NE(text_summary(stored, {}, false, true).find(sides), std::string::npos);
  const auto& html = ReporterRegistry::instance().find("report", "html");
  const std::string page = html.make(defaults_of(html.options))->render(stored);
  EXPECT_LT(page.find(sides), page.find("</header>"));
}

TEST_F(Diagnosis, WhatOnlyTheDeposedPrimaryMissesIsNotLost) {
  op("n2", "write", 1, Kind::ok, "hidden");
  op("n1", "read", {}, Kind::ok, "hidden");
  op("n2", "write", 2, Kind::ok, "hidden");
  two_nodes_write(false);
  check();
  EXPECT_EQ(lost().lost, 4U);
  EXPECT_EQ(lost().unconfirmed, 0U);
}

TEST_F(Diagnosis, AFollowerThatPassesWritesOnIsNoSecondPrimary) {
  op("n1", "write", 1);
  op("n2", "read", {});
  op("n2", "read", 1);
  two_nodes_write(true);
  EXPECT_EQ(check(), "stale-read");
  EXPECT_EQ(lost().lost, 0U);
}

TEST_F(Diagnosis, ALeaderThatLosesTheWritesOfAllNodesHadNoSplitBrain) {
  for (int i = 0; i < 12; ++i) {
    op(i % 2 == 0 ? "n1" : "n2", "write", 1, Kind::ok, std::to_string(i));
    op(i % 2 == 0 ? "n1" : "n2", "read", 1, Kind::ok, std::to_string(i));
  }
  all_catch_up();
  for (int i = 0; i < 12; ++i) read_everywhere({}, std::to_string(i));
  EXPECT_EQ(check(), "lost-write");
}

TEST_F(Diagnosis, ASystemWithoutALeaderHasNoSplitBrain) {
  have_no_leader();
  two_nodes_write(false);
  EXPECT_EQ(check(), "lost-write");
}

TEST_F(Diagnosis, OneLeaderThatAllNodesReachHadNoSplitBrain) {
  two_nodes_write(false);
  is_seen_to_lead("n2");
  EXPECT_EQ(check(), "lost-write");
  is_seen_to_lead("n1");
  EXPECT_EQ(check(), "split-brain");
}

TEST_F(Diagnosis, AWriteThatMayOnlyBeLateIsNotCalledLost) {
  count_is_short();
  EXPECT_EQ(check("counter"), "");
  EXPECT_EQ(title(), "Missed write");
  EXPECT_EQ(results().findings.at(0).anomaly, "lost-increment");
}

TEST_F(Diagnosis, ASentenceThatDatesTheRequestAlsoDatesTheResponse) {
  old_value_is_read();
  check();
  const RuledFinding finding = leading_findings(results()).at(0);
  EXPECT_TRUE(finding.headline.starts_with("Stale read on n3 at 0.025 s"));
  EXPECT_TRUE(finding.sentence.ends_with("The wrong response came at 0.025 s."));
}

TEST_F(Diagnosis, AFailoverWithoutOverlapOnlyLosesWrites) {
  for (int i = 0; i < 8; ++i) op("n1", "write", 1, Kind::ok, std::to_string(i));
  for (int i = 0; i < 8; ++i) {
    op("n2", "write", i);
    op("n2", "read", i);
    op("n2", "read", {}, Kind::ok, std::to_string(i));
    refuse_at({"n1", "n3"});
  }
  EXPECT_EQ(check(), "lost-write");
  EXPECT_EQ(lost().lost, 8U);
}

TEST_F(Diagnosis, AStaleReadOfTheOnlyPrimaryStaysOne) {
  refuse_at({"n2", "n3"});
  op("n1", "write", 1);
  op("n1", "write", 2);
  op("n1", "write", 1, Kind::ok, "other");
  op("n1", "read", 1, Kind::ok, "other");
  op("n1", "read", 1);
  refuse_at({"n2", "n3"});
  EXPECT_EQ(check(), "");
  op("n1", "read", 2);
  EXPECT_NE(check(), "lost-write");
  EXPECT_EQ(title(), "Stale read");
  EXPECT_EQ(lost().lost, 0U);
}

TEST_F(Diagnosis, ACounterThatCatchesUpWasReadStale) {
  count_is_short();
  EXPECT_EQ(check("counter"), "");
  op("n3", "read", 3);
  EXPECT_EQ(check("counter"), "stale-read");
  EXPECT_EQ(title(), "Stale read");
  EXPECT_EQ(results().findings.at(0).anomaly, "lost-increment");
}

TEST_F(Diagnosis, ACounterThatStaysShortLostIncrements) {
  count_is_short();
  op("n1", "increment", 1);
  all_catch_up("increment");
  read_everywhere(2);
  EXPECT_EQ(check("counter"), "lost-write");
  EXPECT_EQ(lost().lost, 2U);
}

TEST_F(Diagnosis, ElementsOfASetAreCountedOneByOne) {
  for (int i = 1; i <= 4; ++i) op("n1", "add", i);
  read_everywhere(Value::List{1, 4});
  EXPECT_EQ(check("set"), "lost-write");
  EXPECT_EQ(lost().lost, 2U);
  read_everywhere(Value::List{1, 2, 3, 4});
  EXPECT_EQ(check("set"), "stale-read");
  EXPECT_EQ(lost().lost, 0U);
}

TEST_F(Diagnosis, ADuplicateElementWasAppliedTwice) {
  op("n1", "append", 1);
  op("n1", "read", Value::List{1, 1});
  EXPECT_EQ(check("append"), "applied-twice");
}

TEST_F(Diagnosis, ValuesThatRepeatGetNoDiagnosis) {
  op("n1", "write", 2);
  old_value_is_read();
  all_catch_up();
  read_everywhere(1);
  EXPECT_EQ(check(), "");
  EXPECT_EQ(lost().lost, 0U);
}

TEST_F(Diagnosis, StaleReadsInAllTheirFormsAreOneKnownIssue) {
  many_stale_reads();
  check();
  EXPECT_GT(fingerprints(results()).size(), 1U);
  EXPECT_EQ(violation_causes(results()), std::vector<std::string>{"stale-read"});
  EXPECT_EQ(std::ranges::count(suggested_waivers(results()), "[[known_issue]]"), 1);
  EXPECT_TRUE(is_waived_as("stale-read"));
  EXPECT_FALSE(is_waived_as("lost-write"));
  EXPECT_FALSE(is_waived_as("", "*:stale-read:*")) << "a fingerprint waives only itself";
}

TEST_F(Diagnosis, AWaiverOfStaleReadsHidesNoWriteThatStaysAway) {
  many_stale_reads();
  old_value_is_read();
  EXPECT_FALSE(is_waived_as("stale-read"));
}

TEST_F(Diagnosis, AWaiverOfStaleReadsHidesNoSecondBugOnTheSameKey) {
  many_stale_reads();
  old_value_is_read();
  op("n2", "read", 77);
  read_everywhere(2);
  EXPECT_FALSE(is_waived_as("stale-read"));
  EXPECT_EQ(results().stale_keys.size(), 12U);
}

TEST_F(Diagnosis, AWaiverOfStaleReadsHidesNoDivergedReplica) {
  many_stale_reads();
  old_value_is_read();
  all_catch_up();
  op("n3", "read", 1);
  op("n1", "read", 2);
  EXPECT_FALSE(is_waived_as("stale-read"));
}

TEST_F(Diagnosis, ABugInAnotherFormIsTheSameFailure) {
  old_value_is_read();
  check();
  Results other = results();
  std::string& anomaly = other.verdicts.at(0).counterexamples.at(0).anomaly;
  anomaly = "non-monotonic-read";
  EXPECT_TRUE(fail_alike(results(), testing::ruled_anew(other)));
  anomaly = "never-written";
  EXPECT_FALSE(fail_alike(results(), testing::ruled_anew(other)));
  EXPECT_FALSE(is_covered_by("lost-write", {"stale-read", missed_write_cause}));
}

}  // namespace
}  // namespace clew
