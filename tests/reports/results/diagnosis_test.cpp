// The same first symptom gets its diagnosis from what follows it.

#include <gtest/gtest.h>

#include "harness/analysis/analysis.h"
#include "harness/defaults.h"
#include "reports/results/causes.h"
#include "reports/results/fingerprint.h"
#include "reports/results/waivers.h"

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

  // Returns the diagnosis of the first finding.
  std::string check(const std::string& workload = "register") {
    results_ = {.system = "store", .nodes = {"n1", "n2", "n3"}, .faults = faults_};
    const auto& entry = WorkloadRegistry::instance().find("workload", workload);
    analyze_history(results_, History(ops_), *entry.make(defaults_of(entry.options)), {});
    return results_.findings.at(0).diagnosis;
  }
  std::string title() const {
    return results_.sentence.substr(0, results_.sentence.find(" on key"));
  }
  bool is_waived_as(const std::string& diagnosis, const std::string& fingerprint = "store:*") {
    check();
    results_.known_issues = {{.fingerprint = fingerprint, .diagnosis = diagnosis}};
    return is_waived(results_from_json(results_to_json(results_)));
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
  EXPECT_TRUE(fail_alike(results(), other));
  anomaly = "never-written";
  EXPECT_FALSE(fail_alike(results(), other));
  EXPECT_FALSE(is_covered_by("lost-write", {"stale-read", missed_write_cause}));
}

}  // namespace
}  // namespace clew
