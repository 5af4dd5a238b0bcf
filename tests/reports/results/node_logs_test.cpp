#include "reports/results/node_logs.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>

#include "harness/analysis/node_events.h"
#include "reports/results/findings.h"
#include "tests/support/findings.h"

namespace clew {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// The folder of a run whose clock began at 2026-11-23T14:44:36.000Z.
class RunFolder : public ::testing::Test {
 protected:
  RunFolder()
      : path_(std::filesystem::temp_directory_path() /
              ("clew-node-logs-" + std::to_string(getpid()))) {
    results_.zero = seconds(1'795'445'076);
    results_.nodes = {"n1", "n2"};
    results_.duration = seconds(20);
  }
  ~RunFolder() override { std::filesystem::remove_all(path_); }

  void log(const std::string& node, const std::string& text) const {
    std::filesystem::create_directories(path_ / "nodes" / node);
    std::ofstream(path_ / "nodes" / node / "log", std::ios::app) << text << "\n";
  }
  void bend(const std::string& kind, const std::string& name, const std::string& value) {
    FaultRecord fault{.id = "clock#1", .fault = "clock", .kind = kind, .target = "one"};
    fault.parameters = {{name, value}};
    fault.applied = seconds(4);
    fault.healed = seconds(8);
    fault.verified = true;
    fault.hit = Value::object({{"nodes", Value::List{"n2"}}});
    results_.faults = {fault};
  }
  NodeLogs read(std::size_t most = 100) const { return read_node_logs(path_, results_, most); }

  std::filesystem::path path_;
  Results results_;
};

TEST_F(RunFolder, LinesAreOnTheClockOfTheRunAndInItsOrder) {
  log("n1",
      R"({"level":"warn","ts":"2026-11-23T14:44:38.250Z","caller":"a.go:1","msg":"slow","took":"1s"})");
  log("n2", "2026-11-23 14:44:37.5 I | raft: became leader");
  log("n2", "  and a line without a date");
  const NodeLogs logs = read();
  ASSERT_EQ(logs.lines.size(), 3U);
  EXPECT_EQ(logs.lines[0].at, milliseconds(1500));
  EXPECT_EQ(logs.lines[0].node, "n2");
  EXPECT_EQ(logs.lines[1].at, milliseconds(1500));
  EXPECT_EQ(logs.lines[2].at, milliseconds(2250));
  EXPECT_EQ(logs.lines[2].level, "warn");
  EXPECT_EQ(logs.lines[2].text, "slow took=1s");
  EXPECT_TRUE(logs.missing.empty());
}

TEST_F(RunFolder, AJumpOfTheClockIsTakenOffWhileItLasted) {
  bend("jump", "by", "+60s");
  log("n2", "2026-11-23T14:44:39.000Z before");
  log("n2", "2026-11-23T14:45:41.000Z during");
  log("n2", "2026-11-23T14:44:45.000Z after");
  const NodeLogs logs = read();
  ASSERT_EQ(logs.lines.size(), 3U);
  EXPECT_EQ(logs.lines[1].at, seconds(5));
  EXPECT_EQ(logs.lines[1].offset, seconds(60));
  EXPECT_EQ(logs.lines[0].offset, Nanos{0});
  EXPECT_EQ(logs.lines[2].at, seconds(9));
  EXPECT_EQ(logs.lines[2].offset, Nanos{0});
}

TEST_F(RunFolder, AStrobeBendsSomeLinesAndOthersNot) {
  bend("strobe", "by", "-452ms");
  log("n2", "2026-11-23T14:44:40.100Z straight");
  log("n2", "2026-11-23T14:44:39.700Z bent");
  const NodeLogs logs = read();
  ASSERT_EQ(logs.lines.size(), 2U);
  EXPECT_EQ(logs.lines[0].offset, Nanos{0});
  EXPECT_EQ(logs.lines[1].at, milliseconds(4152));
  EXPECT_EQ(logs.lines[1].offset, milliseconds(-452));
}

TEST_F(RunFolder, ADriftIsTakenOffInProportion) {
  bend("drift", "rate", "0.5");
  log("n2", "2026-11-23T14:44:43.000Z two seconds later");
  const NodeLogs logs = read();
  ASSERT_EQ(logs.lines.size(), 1U);
  EXPECT_EQ(logs.lines[0].at, seconds(6));
  EXPECT_EQ(logs.lines[0].offset, seconds(1));
}

TEST_F(RunFolder, OnlyTheNearestLinesAreKeptAndTheOthersCounted) {
  for (int i = 10; i < 50; ++i)
    log("n1", "2026-11-23T14:44:" + std::to_string(i) + ".000Z line " + std::to_string(i));
  const NodeLogs logs = read(5);
  EXPECT_EQ(logs.lines.size(), 5U);
  EXPECT_GT(logs.left_out, 0U);
  for (const LogLine& line : logs.lines)
    EXPECT_LE(std::chrono::abs(line.at - seconds(10)), seconds(3));
}

TEST_F(RunFolder, APassHasLinesFromAllThroughItAndCountsTheRest) {
  bend("jump", "by", "+60s");
  results_.faults.push_back(results_.faults.front());
  results_.faults.back().applied = seconds(22);
  for (int i = 36; i < 60; ++i) log("n1", "2026-11-23T14:44:" + std::to_string(i) + ".000Z line");
  const NodeLogs logs = read(2);
  EXPECT_EQ(logs.total, 24U);
  EXPECT_EQ(logs.lines.at(0).at, seconds(4));
  EXPECT_EQ(logs.lines.at(1).at, seconds(22));
}

TEST_F(RunFolder, TheFormatsOfNatsMariaDbRedisAndKubernetesAreMerged) {
  results_.nodes = {"n1", "n2", "n3", "n4", "n5"};
  log("n1", "[11] 2026/11/23 14:44:40.120195 [WRN] JetStream cluster no metadata leader");
  log("n2", "2026-11-23 14:44:39 0 [Note] WSREP: Shifting SYNCED -> OPEN");
  log("n3", "7:M 23 Nov 2026 14:44:38.500 * Ready to accept connections");
  log("n4", "I1123 14:44:37.250000       7 controller.go:80] Starting");
  log("n5", "n5 leads in term 4");
  const NodeLogs logs = read();
  ASSERT_EQ(logs.lines.size(), 4U);
  EXPECT_EQ(logs.lines[0].at, milliseconds(1250));
  EXPECT_EQ(logs.lines[1].at, milliseconds(2500));
  EXPECT_EQ(logs.lines[2].at, seconds(3));
  EXPECT_EQ(logs.lines[3].at, std::chrono::microseconds(4'120'195));
  EXPECT_EQ(logs.lines[3].level, "warn");
  EXPECT_EQ(logs.undated, std::vector<std::string>{"n5"});
}

TEST_F(RunFolder, LocalTimeAndAnHourOfOneDigitAreRead) {
  log("n1", "2026-11-23  9:44:30 0 [Note] starting, five hours west");
  log("n1", "2026-11-23  9:44:39 0 [Note] synced");
  const NodeLogs logs = read();
  ASSERT_EQ(logs.lines.size(), 1U);
  EXPECT_EQ(logs.lines[0].at, seconds(3));
}

TEST_F(RunFolder, TheLinesAreThoseAroundAFindingWithoutACounterexample) {
  bend("jump", "by", "+60s");  // The first fault is long before.
  results_.verdicts = {{.checker = "leaders",
                        .outcome = Outcome::invalid,
                        .onset = Onset{.last_good = seconds(18), .first_symptom = seconds(20)}}};
  rule_findings(results_);
  log("n1", "2026-11-23T14:44:41.000Z at the fault");
  log("n1", "2026-11-23T14:44:55.000Z at the finding");
  const NodeLogs logs = read();
  ASSERT_EQ(logs.lines.size(), 1U);
  EXPECT_EQ(logs.lines[0].at, seconds(19));
  EXPECT_EQ(logs.symptom, seconds(20));
}

TEST_F(RunFolder, WhatIsMissingIsSaid) {
  EXPECT_EQ(read().missing, "the run's folder holds no logs of its nodes");
  results_.zero = Nanos{0};
  EXPECT_NE(read().missing.find("wall-clock"), std::string::npos);
}

TEST_F(RunFolder, AWindowHasTheLastSnapshotOfItsNode) {
  for (const std::string second : {"37", "39", "50"})
    log("n1", R"({"ts":"2026-11-23T14:44:)" + second + R"(.000Z","msg":"saved snapshot"})");
  results_.findings = {{.node = "n1", .window = {.from = seconds(8), .to = seconds(9)}}};
  results_.findings[0].checker = "leaders";
  results_.verdicts = {{.checker = "leaders", .outcome = Outcome::invalid}};
  add_node_events(results_, path_, {.snapshot_taken = "saved? snap"});
  const WindowLine first = chronology(results_, leading_findings(results_).at(0)).at(0);
  EXPECT_EQ(first.text, "n1 took a snapshot");
  EXPECT_EQ(first.at, seconds(3));
}

}  // namespace
}  // namespace clew
