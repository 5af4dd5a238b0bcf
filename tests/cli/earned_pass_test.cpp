// A run passes only if it went to its end and read its keys there, and it claims no more than it
// did.

#include <gtest/gtest.h>

#include <sstream>

#include "harness/cli/status/leader_labels.h"
#include "harness/value.h"
#include "tests/cli/command.h"
#include "tests/cli/released_stores.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

bool mentions(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

void keep_lines(const fs::path& file, std::size_t count) {
  std::istringstream lines(testing::whole(file));
  std::ofstream out(file);
  for (std::string line; count > 0 && std::getline(lines, line); --count) out << line << '\n';
}

// Stored runs of a release, which have no phases.jsonl unless a test writes one.
class StoredRun : public ::testing::Test {
 protected:
  fs::path file(const std::string& job, const char* name) const {
    return home_ / "store" / job / "latest" / name;
  }
  CommandResult check(const std::string& job, std::vector<std::string> more = {}) const {
    more.insert(more.begin(), {"check", job + "/latest"});
    return testing::clew(more, home_);
  }
  void expect_incomplete(const std::string& job, const std::string& where) const {
    for (int time = 0; time < 2; ++time) {  // The first check writes results.json.
      const CommandResult result = check(job);
      EXPECT_EQ(result.exit_code, 2) << result.out << result.err;
      EXPECT_TRUE(mentions(result.out, "incomplete run") && mentions(result.out, where))
          << result.out;
      EXPECT_FALSE(mentions(result.out, "warning")) << result.out;
      EXPECT_TRUE(mentions(testing::whole(file(job, "junit.xml")), "unknown:incomplete-run"));
    }
  }

  TemporaryFolder folder_;
  const fs::path home_ = testing::unpack_release("54d633f", folder_.path());
};

constexpr const char* load_line = "{\"phase\":\"load\",\"time\":0}\n";

TEST_F(StoredRun, OneThatDiedIsUnknownAndSaysWhere) {
  std::ofstream(file("valid", "phases.jsonl")) << load_line << "{\"phase\":\"heal";
  keep_lines(file("valid", "history.jsonl"), 400);
  expect_incomplete("valid", "during the load");
  EXPECT_EQ(check("valid", {"--key", "k0"}).exit_code, 2);
}

TEST_F(StoredRun, AViolationInOneThatDiedIsStillAViolation) {
  const auto fingerprints = [this] {
    return to_json(*parse_json(testing::whole(file("stale", "results.json"))).find("fingerprints"));
  };
  const std::string recorded = fingerprints();
  std::ofstream(file("stale", "phases.jsonl")) << load_line;
  EXPECT_EQ(check("stale").exit_code, 1);
  EXPECT_EQ(fingerprints(), recorded);
}

TEST_F(StoredRun, AHistoryShorterThanTheRunWroteIsIncomplete) {
  std::ofstream(file("valid", "phases.jsonl"))
      << load_line << R"({"end":"complete","events":880,"warnings":[],"time":1})" << '\n';
  EXPECT_EQ(check("valid").exit_code, 0);
  keep_lines(file("valid", "history.jsonl"), 879);
  expect_incomplete("valid", "879 of its 880 events");
}

TEST_F(StoredRun, OneOfAnOlderVersionThatDiedIsUnknown) {
  fs::remove(file("valid", "results.json"));
  EXPECT_EQ(check("valid").exit_code, 0) << "it got through its final reads";
  fs::remove(file("valid", "results.json"));
  keep_lines(file("valid", "history.jsonl"), 560);
  expect_incomplete("valid", "did not finish");
}

TEST_F(StoredRun, SoIsOneThatAnOlderVersionPassedAfterItDied) {
  keep_lines(file("valid", "history.jsonl"), 200);
  expect_incomplete("valid", "of 5");
}

TEST_F(StoredRun, WithoutFinalReadsItIsUnknownAndKeepsItsWarnings) {
  std::ofstream(file("valid", "phases.jsonl"))
      << R"({"phase":"final-reads","time":9000000000})" << '\n'
      << R"({"end":"complete","events":880,"warnings":["n2 was not compared"],"time":1})" << '\n';
  const CommandResult result = check("valid");
  EXPECT_EQ(result.exit_code, 2) << result.out << result.err;
  EXPECT_TRUE(mentions(result.out, "could not be read at the end")) << result.out;
  EXPECT_TRUE(mentions(result.out, "warning: n2 was not compared")) << result.out;
}

class EarnedPass : public ::testing::Test {
 protected:
  void SetUp() override {
    if (const std::string why = testing::missing_for_clusters(); !why.empty()) GTEST_SKIP() << why;
  }
  Value results() const {
    return parse_json(testing::whole(folder_.path() / "store/latest/results.json"));
  }
  // As a copy of clew without its disk server.
  CommandResult without_disk(std::vector<std::string> words) const {
    words.insert(words.begin(),
                 {"env", "CLEW_DISK=" + (folder_.path() / "absent").string(), CLEW_BINARY});
    return run_command(words, Clock::now() + std::chrono::seconds(300), folder_.path());
  }

  TemporaryFolder folder_;
};

TEST_F(EarnedPass, FinalReadsOutlastTheReadTimeout) {
  for (const char* api : {"--gateway", "--seed=1"}) {
    const CommandResult result = testing::clew({"test", "etcd", "--nodes=3", "--nemesis=none",
                                                "--time-limit=2", "-q", "--read-timeout=1us", api},
                                               folder_.path());
    EXPECT_EQ(result.exit_code, 0) << result.out << result.err;
    const Value coverage = *results().find("coverage");
    EXPECT_GE(coverage.find("final_read_keys")->as_int(), 5);
    EXPECT_EQ(coverage.find("unread_keys")->as_int(), 0);
  }
}

TEST_F(EarnedPass, ChecksThatDoNotRunAreNotAnnounced) {
  ASSERT_EQ(testing::clew({"new", "my"}, folder_.path()).exit_code, 0);
  const CommandResult result = testing::clew(
      {"test", "my.toml", "--nodes=3", "--nemesis=none", "--time-limit=2", "--progress=lines"},
      folder_.path());
  EXPECT_EQ(result.exit_code, 0) << result.out << result.err;
  EXPECT_TRUE(mentions(result.err, "final reads")) << result.err;
  EXPECT_FALSE(mentions(result.err, "comparing")) << result.err;
}

TEST_F(EarnedPass, WithoutTheDiskServerPowerLossIsReportedAsUntested) {
  const CommandResult doctor = without_disk({"doctor"});
  EXPECT_TRUE(mentions(doctor.out, "no   clew-disk")) << doctor.out;
  const CommandResult run =
      without_disk({"test", "etcd", "--nodes=3", "--nemesis=scenario", "--time-limit=10", "-q"});
  EXPECT_TRUE(mentions(run.out, "power loss was not tested")) << run.out << run.err;
  const CommandResult again = testing::clew({"check", "latest"}, folder_.path());
  EXPECT_TRUE(mentions(again.out, "power loss was not tested")) << again.out;
}

TEST_F(EarnedPass, ANamedScenarioIsPlayedOrReportedAsUntested) {
  const CommandResult steered =
      testing::clew({"test", "etcd", "--nodes=3", "--nemesis=scenario:replaced-crash",
                     "--time-limit=3", "--dry-run"},
                    folder_.path());
  EXPECT_TRUE(mentions(steered.out, "the run chooses among 1 ")) << steered.out << steered.err;
  const CommandResult run =
      testing::clew({"test", "etcd", "--nodes=3", "--nemesis=scenario:old-entries",
                     "--time-limit=2", "-q", "--verbose"},
                    folder_.path());
  EXPECT_TRUE(mentions(run.out, "1 of 1 scenarios")) << run.out << run.err;
}

TEST(LeaderLabels, ATermThatAnotherNodeReportedFirstIsLeftOutUnlessItIsCertain) {
  LeaderLabels labels;
  EXPECT_EQ(labels.of({.node = "n2", .term = 44}), "n2 (term 44)");
  EXPECT_EQ(labels.of({.node = "n5", .term = 44}), "n5");
  EXPECT_EQ(labels.of({.node = "n5", .term = 45}), "n5 (term 45)");
  EXPECT_EQ(labels.of({.node = "n1", .term = 45, .certain = true}), "n1 (term 45)");
}

}  // namespace
}  // namespace clew
