// Whole runs against a real etcd cluster, as a user starts them. Skipped where
// namespaces or the etcd package are not to be had.

#include <gtest/gtest.h>
#include <signal.h>

#include <chrono>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <random>
#include <set>
#include <sstream>
#include <thread>

#include "harness/io/atomic_file.h"
#include "harness/node/disk/fuse_disk.h"
#include "harness/value.h"
#include "tests/cli/command.h"
#include "tests/support/property.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

using testing::whole;

class RunTest : public ::testing::Test {
 protected:
  static void SetUpTestSuite() { missing_ = testing::missing_for_clusters(); }
  void SetUp() override {
    if (!missing_.empty()) GTEST_SKIP() << missing_;
  }

  // Starts clew in the background; what it prints goes to a file.
  std::unique_ptr<Process> start(std::vector<std::string> words) {
    words.insert(words.begin(), {CLEW_BINARY, "test", "etcd"});
    SpawnOptions options{.argv = std::move(words)};
    for (const char* name : {"PATH", "HOME", "CLEW_CACHE", "XDG_CACHE_HOME"})
      if (const char* value = std::getenv(name))
        options.env.push_back(std::string(name) + "=" + value);
    options.log = folder_.path() / "output";
    options.cwd = folder_.path();
    return std::make_unique<Process>(options);
  }

  fs::path store() const { return folder_.path() / "store"; }
  fs::path latest() const { return store() / "latest"; }

  bool wait_for_history(std::size_t bytes) const {
    const Deadline deadline = Clock::now() + std::chrono::seconds(120);
    std::error_code error;
    while (Clock::now() < deadline) {
      if (fs::exists(latest() / "history.jsonl", error) &&
          fs::file_size(latest() / "history.jsonl", error) > bytes)
        return true;
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
    return false;
  }

  // Processes whose command line names this test's folder; the caller and its like excepted.
  std::set<std::string> left_over() const {
    std::set<std::string> found;
    std::error_code error;
    for (const auto& entry : fs::directory_iterator("/proc", error)) {
      const std::string name = entry.path().filename();
      if (name.find_first_not_of("0123456789") != std::string::npos) continue;
      const std::string command = whole(entry.path() / "cmdline");
      if (command.find(folder_.path().string()) != std::string::npos)
        found.insert(name + " " + command.substr(0, 60));
    }
    std::istringstream mounts(whole("/proc/self/mounts"));
    for (std::string line; std::getline(mounts, line);)
      if (line.find(folder_.path().string()) != std::string::npos) found.insert("mount " + line);
    return found;
  }

  // Of the processes with this in their command line, and this test's folder.
  std::vector<pid_t> pids_of(const std::string& program) const {
    std::vector<pid_t> pids;
    for (const std::string& each : left_over())
      if (each.find(program) != std::string::npos && !each.starts_with("mount "))
        pids.push_back(std::atoi(each.c_str()));
    return pids;
  }

  static std::set<std::string> interfaces() {
    std::set<std::string> names;
    for (const auto& entry : fs::directory_iterator("/sys/class/net"))
      names.insert(entry.path().filename());
    return names;
  }

  // A process in the middle of an exec has no command line, so one empty look proves nothing.
  bool nothing_left() const {
    const Deadline deadline = Clock::now() + std::chrono::seconds(30);
    std::set<std::string> found;
    for (int empty_looks = 0; empty_looks < 10 && Clock::now() < deadline;) {
      std::this_thread::sleep_for(std::chrono::milliseconds(20));
      found = left_over();
      empty_looks = found.empty() ? empty_looks + 1 : 0;
    }
    for (const std::string& each : found) ADD_FAILURE() << "left behind: " << each;
    return found.empty();
  }

  TemporaryFolder folder_;
  static std::string missing_;
};

std::string RunTest::missing_;

// The load is light, no fault needs a leader, and the run waits for each. So no speed is assumed.
TEST_F(RunTest, AHealthyClusterUnderFaultsIsValidAndTheRunCanBeJudgedAgain) {
  std::ofstream(folder_.path() / "three.toml") << R"(fault = [
{id = "cut", fault = "partition", target = "n1", at = "500ms", lasts = "2s"},
{id = "freeze", fault = "pause", target = "n2", on = {healed = "cut", delay = "1s"}, lasts = "1s"},
{fault = "kill", target = "n3", on = {healed = "freeze", delay = "1s"}, lasts = "1s"}])";
  const auto before = interfaces();
  const CommandResult result =
      testing::clew({"test", "etcd", "--nodes=3", "--rate=200", "--schedule=three.toml", "--rounds",
                     "--time-limit=5m", "--seed=7"},
                    folder_.path());
  EXPECT_EQ(result.exit_code, 0) << result.out << result.err;
  for (const char* name : {"run.json", "history.jsonl", "schedule.jsonl", "results.json",
                           "report.html", "junit.xml", "summary.md", "nodes/n1/log"})
    EXPECT_TRUE(fs::exists(latest() / name)) << name;
  const Value results = parse_json(whole(latest() / "results.json"));
  EXPECT_EQ(results.find("verdict")->as_text(), "valid");
  EXPECT_GE(results.find("faults")->as_list().size(), 3U);
  const CommandResult again = testing::clew({"check", "latest"}, folder_.path());
  EXPECT_EQ(again.exit_code, 0) << again.out << again.err;
  EXPECT_EQ(testing::clew({"report", "latest"}, folder_.path()).exit_code, 0);
  EXPECT_TRUE(nothing_left());
  EXPECT_EQ(interfaces(), before);
}

TEST_F(RunTest, AClusterThatDoesNotStartIsToldWithItsFirstErrorAndHidesNoRunThatHasAReport) {
  const std::vector<std::string> words{"test", "etcd",         "--nodes", "3",          "--nemesis",
                                       "none", "--time-limit", "1",       "--progress", "none"};
  ASSERT_EQ(testing::clew(words, folder_.path()).exit_code, 0);
  const fs::path good = fs::canonical(latest());
  std::vector<std::string> broken = words;
  broken.emplace_back("--node-arg=--no-such-option");
  const CommandResult result = testing::clew(broken, folder_.path());
  EXPECT_EQ(result.exit_code, 4) << result.err;
  EXPECT_NE(result.err.find("exited with 2: flag provided but not defined: -no-such-option"),
            std::string::npos)
      << result.err;
  const std::size_t at = result.err.find("its log: ");
  ASSERT_NE(at, std::string::npos) << result.err;
  const std::string log = result.err.substr(at + 9, result.err.find('\n', at) - at - 9);
  EXPECT_NE(whole(log).find("-no-such-option"), std::string::npos) << log;
  EXPECT_EQ(fs::canonical(latest()), good);
  EXPECT_EQ(fs::canonical(store() / "etcd-register/latest"), good);
  const std::string empty = fs::path(log).parent_path().parent_path().parent_path();
  EXPECT_NE(
      testing::clew({"check", empty}).err.find("nothing was recorded because its cluster did"),
      std::string::npos);
}

// The cut lasts until n1 has served a stale read, so no race has to be won.
TEST_F(RunTest, StaleReadsAreCaughtAndFailFastEndsThereAndKeepsTheData) {
  std::ofstream(folder_.path() / "cut.toml") << R"(fault = [
{fault = "partition", target = "n1", at = "500ms", lasts = "4m"},
{fault = "pause", target = "n2", at = "270s", lasts = "1s"}])";
  const CommandResult result =
      testing::clew({"test", "etcd", "--serializable", "--schedule=cut.toml", "--time-limit=5m",
                     "--rate=200", "--concurrency=4n", "--fail-fast", "--seed=7"},
                    folder_.path());
  EXPECT_EQ(result.exit_code, 1) << result.out << result.err;
  EXPECT_NE(result.out.find("ended at the first violation"), std::string::npos) << result.out;
  EXPECT_NE(result.err.find("VIOLATION on key"), std::string::npos) << result.err;
  // Which anomaly shows first is up to the machine, but each involves a stale read.
  EXPECT_NE(result.out.find("NOT LINEARIZABLE"), std::string::npos) << result.out;
  EXPECT_NE(result.out.find("This mode promises no more"), std::string::npos) << result.out;
  for (const char* node : {"n1", "n2", "n3", "n4", "n5"})
    EXPECT_FALSE(fs::is_empty(latest() / "nodes" / node / "data-at-violation")) << node;
  EXPECT_EQ(result.out.find("took effect only"), std::string::npos) << result.out;
  EXPECT_TRUE(nothing_left());
}

TEST_F(RunTest, ASteeredRunStatesItsCoverageAndItsReplayKeepsTheCalibration) {
  const CommandResult result = testing::clew(
      {"test", "etcd", "--nodes=3", "--nemesis=scenario", "--time-limit=10", "-q", "--verbose"},
      folder_.path());
  ASSERT_EQ(result.exit_code, 0) << result.out << result.err;
  EXPECT_NE(result.out.find("claims "), std::string::npos) << result.out;
  EXPECT_NE(result.out.find(" scenarios (--time-limit "), std::string::npos) << result.out;
  EXPECT_NE(whole(latest() / "report.html").find("id=\"coverage\""), std::string::npos);
  const Value results = parse_json(whole(latest() / "results.json"));
  const Value& calibration = *results.find("calibration");
  EXPECT_GT(calibration.find("election_ns")->as_int(), 50'000'000);
  const std::string played = whole(latest() / "schedule.toml");
  EXPECT_NE(played.find("calibration#1/leader"), std::string::npos);
  if (calibration.find("restart_ns")->as_int() < 3'000'000'000) {
    EXPECT_LE(played.find("recovery-check#1/"),
              played.find("#1/", played.rfind("calibration#") + 20))
        << "no scenario comes before the first recovery check";
  }

  ASSERT_EQ(testing::clew({"check", "latest"}, folder_.path()).exit_code, 0);
  EXPECT_EQ(*parse_json(whole(latest() / "results.json")).find("coverage"),
            *results.find("coverage"));

  const CommandResult replay = testing::clew({"replay", "latest", "-q"}, folder_.path());
  ASSERT_EQ(replay.exit_code, 0) << replay.out << replay.err;
  EXPECT_EQ(*parse_json(whole(latest() / "results.json")).find("calibration"), calibration);
  EXPECT_EQ(whole(latest() / "schedule.toml"), played);
}

TEST_F(RunTest, AfterAChurnAnIdleFollowerCatchesUpOnResetConnections) {
  std::ofstream(folder_.path() / "idle.toml") << R"(fault = [
{id = "churn", fault = "churn", target = "leader", at = "1s", lasts = "20ms", keys = 250},
{id = "cut", fault = "partition", target = "n1", on = {healed = "churn"}, lasts = "1s", reset = true},
{fault = "write-pause", target = "all", on = {applied = "cut"}, until = {healed = "cut"}, until-read = true}])";
  const CommandResult result =
      testing::clew({"test", "etcd", "--nodes=3", "--operations=all", "--schedule=idle.toml",
                     "--rounds", "--time-limit=5m", "-q"},
                    folder_.path());
  ASSERT_EQ(result.exit_code, 0) << result.out << result.err;
  const std::string faults = whole(latest() / "schedule.jsonl");
  for (const char* evidence : {"250 of 250 keys", " resets were sent", "no new write succeeded"})
    EXPECT_NE(faults.find(evidence), std::string::npos) << evidence << faults;
  EXPECT_EQ(faults.find("; 0 resets"), std::string::npos);
  EXPECT_NE(whole(latest() / "results.json").find("invalid requests were right"),
            std::string::npos);
}

TEST_F(RunTest, TheSoleCandidateOfABareMajorityWins) {
  std::ofstream(folder_.path() / "sole.toml") << R"(fault = [
{id = "first", fault = "elect", target = "n1", at = "300ms", lasts = "3s", until = {ack = "change"}},
{fault = "quorum", kind = "election", target = "n2", on = {healed = "first", delay = "1s"}, lasts = "2s", sole-candidate = true}])";
  const CommandResult result =
      testing::clew({"test", "etcd", "--rate=200", "--node-arg=--pre-vote", "--schedule=sole.toml",
                     "--rounds", "--time-limit=5m", "-q"},
                    folder_.path());
  ASSERT_EQ(result.exit_code, 0) << result.out << result.err;
  const std::string faults = whole(latest() / "schedule.jsonl");
  EXPECT_NE(faults.find("n2 has a write that its voters lack"), std::string::npos) << faults;
  EXPECT_NE(whole(latest() / "nodes/n2/log").find("became leader"), std::string::npos);
}

TEST_F(RunTest, EtcdRotatesItsLogAndRestartsAfterAShutdownAndADiskFault) {
  if (::access("/dev/fuse", R_OK | W_OK) != 0) GTEST_SKIP() << "/dev/fuse cannot be opened here";
  std::ofstream(folder_.path() / "storage.toml") << R"(fault = [
{id = "slow", fault = "disk", kind = "slow-fsync", by = "1ms", restart = true, target = "n1", at = "300ms", lasts = "500ms"},
{id = "stop", fault = "shutdown", grace = "500ms", target = "n1", on = {healed = "slow", delay = "2s"}, lasts = "20ms"},
{fault = "fill-log", target = "n1", on = {ack = "change", after = "stop", count = 5}, lasts = "1s"}])";
  const CommandResult result =
      testing::clew({"test", "etcd", "--nodes=1", "--rate=100", "--schedule=storage.toml",
                     "--rounds", "--time-limit=5m", "-q"},
                    folder_.path());
  ASSERT_EQ(result.exit_code, 0) << result.out << result.err;
  const std::string log = whole(latest() / "nodes/n1/log");
  std::size_t at = 0;
  for (const char* next : {"restarting local member", "received signal", "restarting local member",
                           "created a new WAL segment"}) {
    at = log.find(next, at);
    ASSERT_NE(at, std::string::npos) << next << result.out;
  }
  EXPECT_NE(whole(latest() / "results.json").find("disk:full"), std::string::npos)
      << "a slow disk leaves the other kinds untested";
}

TEST_F(RunTest, EtcdRotatesSmallLogFilesUnderOrdinaryLoad) {
  const CommandResult result =
      testing::clew({"test", "etcd", "--nodes=1", "--nemesis=none", "--time-limit=2", "-q",
                     "--largest-value=1", "--initial-settings=wal.SegmentSizeBytes=8192"},
                    folder_.path());
  ASSERT_EQ(result.exit_code, 0) << result.out << result.err;
  EXPECT_NE(whole(latest() / "nodes/n1/log").find("created a new WAL segment"), std::string::npos);
  EXPECT_NE(whole(latest() / "results.json").find("the program has no symbols"), std::string::npos);
}

TEST_F(RunTest, AGlobalThatCannotBeSetEndsTheRun) {
  std::ofstream(folder_.path() / "my.toml") << R"(
service = { command = ["sleep", "60"], globals = { a = "{none}", "wal.Size" = 4096 } }
settings = { none = [""] }
[client]
port = 80
read = { request = "GET /{key}" }
write = { request = "PUT /{key}", body = "{value}" }
cas = { request = "POST /{key}", body = "{old} {new}", refused = 409 })";
  const CommandResult result =
      testing::clew({"test", "my.toml", "--nodes=1", "-q"}, folder_.path());
  EXPECT_EQ(result.exit_code, 4);
  EXPECT_NE((result.out + result.err).find("cannot set wal.Size in /"), std::string::npos)
      << result.out << result.err;
}

TEST_F(RunTest, AFaultThatCouldNotBeAppliedMakesTheRunVacuous) {
  // A cluster of one has no links to cut.
  const CommandResult result =
      testing::clew({"test", "etcd", "--nodes", "1", "--nemesis", "partition", "--time-limit", "8"},
                    folder_.path());
  EXPECT_EQ(result.exit_code, 2) << result.out << result.err;
  EXPECT_NE(result.out.find("vacuous"), std::string::npos) << result.out;
}

TEST_F(RunTest, CtrlCJudgesWhatWasRecorded) {
  const auto clew = start({"--time-limit", "60", "--nemesis", "partition,pause"});
  ASSERT_TRUE(wait_for_history(100'000)) << whole(folder_.path() / "output");
  ::kill(clew->pid(), SIGINT);
  ASSERT_TRUE(clew->await(Life::gone, Clock::now() + std::chrono::seconds(120)));
  EXPECT_EQ(clew->status().ending, "exited with 130");
  EXPECT_TRUE(fs::exists(latest() / "results.json"));
  EXPECT_TRUE(fs::exists(latest() / "report.html"));
  EXPECT_TRUE(nothing_left());
  const Value results = parse_json(whole(latest() / "results.json"));
  EXPECT_EQ(results.find("verdict")->as_text(), "unknown");
  EXPECT_EQ(to_json(*results.find("warnings")), R"(["the run was interrupted"])");
  EXPECT_EQ(testing::clew({"check", "latest"}, folder_.path()).exit_code, 2);
}

TEST_F(RunTest, ADiskThatGoesAwayIsNoFaultOfTheClusterAndGivesNoVerdict) {
  if (const std::string why = FuseDisk::why_not(); !why.empty()) GTEST_SKIP() << why;
  const auto clew = start({"--nemesis", "disk:slow-fsync", "--time-limit", "8"});
  ASSERT_TRUE(wait_for_history(50'000)) << whole(folder_.path() / "output");
  const auto disks = pids_of("clew-disk");
  ASSERT_EQ(disks.size(), 5U);
  ::kill(disks.front(), SIGKILL);
  ASSERT_TRUE(clew->await(Life::gone, Clock::now() + std::chrono::seconds(60)));
  EXPECT_EQ(clew->status().ending, "exited with 4");
  const std::string output = whole(folder_.path() / "output");
  EXPECT_NE(output.find("is gone: its server killed by SIGKILL"), std::string::npos) << output;
  EXPECT_GT(fs::file_size(latest() / "history.jsonl"), 50'000U);
  EXPECT_EQ(testing::clew({"check", "latest"}, folder_.path()).exit_code, 2);
  EXPECT_TRUE(nothing_left());
}

TEST_F(RunTest, ThePowerFailsInTheMiddleOfAnFsyncThatAScheduleNames) {
  if (const std::string why = FuseDisk::why_not(); !why.empty()) GTEST_SKIP() << why;
  // The schedule that comes with clew, but sooner: a slow disk must get that far.
  std::string schedule =
      whole(fs::path(CLEW_SOURCE_DIR) / "nemesis/schedules/power-fails-in-fsync.toml");
  for (const auto& [count, sooner] : {std::pair{"= 300", "= 50"}, std::pair{"= 1000", "= 100"}}) {
    const std::size_t at = schedule.find(count);
    ASSERT_NE(at, std::string::npos) << schedule;
    schedule.replace(at, std::string_view(count).size(), sooner);
  }
  std::ofstream(folder_.path() / "soon.toml") << schedule;
  const CommandResult result = testing::clew(
      {"test", "etcd", "--schedule", "soon.toml", "--time-limit", "15"}, folder_.path());
  EXPECT_EQ(result.exit_code, 0) << result.out << result.err;
  const Value results = parse_json(whole(latest() / "results.json"));
  const Value::List& faults = results.find("faults")->as_list();
  ASSERT_EQ(faults.size(), 2U);
  for (const Value& fault : faults) {
    EXPECT_NE(fault.find("cause")->as_text().find(".wal at n"), std::string::npos);
    EXPECT_NE(fault.find("evidence")->as_text().find("in the middle of an fsync"),
              std::string::npos)
        << fault.find("evidence")->as_text();
  }
}

// As many times as CLEW_KILLS says; 4 by default.
TEST_F(RunTest, KilledAtAnyMomentItLeavesNothingBehindAndAHistoryThatCanBeJudged) {
  const char* given = std::getenv("CLEW_KILLS");
  const int times = given == nullptr ? 4 : std::atoi(given);
  const auto before = interfaces();
  std::mt19937_64 random(testing::property_seed(1));
  for (int i = 0; i < times; ++i) {
    std::error_code error;
    fs::remove_all(store(), error);
    const auto clew = start({"--time-limit", "30", "--nemesis-interval", "1s"});
    std::this_thread::sleep_for(
        std::chrono::milliseconds(std::uniform_int_distribution<int>(0, 6000)(random)));
    ::kill(clew->pid(), SIGKILL);
    ASSERT_TRUE(clew->await(Life::gone, Clock::now() + std::chrono::seconds(30)));
    EXPECT_TRUE(nothing_left());
    EXPECT_EQ(interfaces(), before);
    if (!fs::exists(latest() / "history.jsonl", error)) continue;
    const CommandResult judged = testing::clew({"check", "latest"}, folder_.path());
    EXPECT_EQ(judged.exit_code, 2) << judged.out << judged.err;
    EXPECT_NE(judged.out.find("incomplete run"), std::string::npos) << judged.out;
  }
}

}  // namespace
}  // namespace clew
