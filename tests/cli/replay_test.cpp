// Schedules as data: printed, played from a file, played again.

#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>

#include "harness/io/atomic_file.h"
#include "harness/node/disk/fuse_disk.h"
#include "tests/cli/command.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

class Replay : public ::testing::Test {
 protected:
  CommandResult clew(const std::vector<std::string>& words) {
    return testing::clew(words, folder_.path());
  }
  TemporaryFolder folder_;
};

TEST_F(Replay, ADryRunPrintsAScheduleThatCanBePlayedAndStartsNothing) {
  if (const std::string why = FuseDisk::why_not(); !why.empty()) GTEST_SKIP() << why;
  const CommandResult drawn =
      clew({"test", "etcd", "--nemesis", "all", "--seed", "9", "--dry-run"});
  ASSERT_EQ(drawn.exit_code, 0) << drawn.err;
  EXPECT_NE(drawn.out.find("[[fault]]"), std::string::npos);
  EXPECT_FALSE(fs::exists(folder_.path() / "store"));
  std::ofstream(folder_.path() / "drawn.toml") << drawn.out;
  const CommandResult again =
      clew({"test", "etcd", "--schedule", "drawn.toml", "--seed", "9", "--dry-run"});
  const auto faults = [](const CommandResult& shown) {
    return shown.out.substr(shown.out.find("\n\n"));
  };
  EXPECT_EQ(faults(again), faults(drawn));
  const CommandResult other =
      clew({"test", "etcd", "--nemesis", "all", "--seed", "10", "--dry-run"});
  EXPECT_NE(faults(other), faults(drawn));
}

TEST_F(Replay, OfAllFaultsThereAreThoseThatASystemCanHave) {
  if (const std::string why = FuseDisk::why_not(); !why.empty()) GTEST_SKIP() << why;
  const CommandResult etcd = clew({"test", "etcd", "--nemesis", "all", "--seed", "1", "--dry-run"});
  EXPECT_NE(etcd.out.find("fault = \"membership\""), std::string::npos) << etcd.err;
  const CommandResult redis =
      clew({"test", "redis", "--nemesis", "all", "--seed", "1", "--dry-run"});
  EXPECT_EQ(redis.exit_code, 0) << redis.err;
  EXPECT_NE(redis.out.find("fault = \"kill\""), std::string::npos);
  EXPECT_EQ(redis.out.find("fault = \"membership\""), std::string::npos);
}

TEST_F(Replay, WhereThereIsOneNodeNobodyCutsItsLinksUnasked) {
  const CommandResult usual = clew({"test", "etcd", "--nodes", "1", "--seed", "1", "--dry-run"});
  EXPECT_NE(usual.out.find("fault = \"kill\""), std::string::npos) << usual.err;
  EXPECT_EQ(usual.out.find("fault = \"partition\""), std::string::npos) << usual.out;
  const CommandResult asked =
      clew({"test", "etcd", "--nodes", "1", "--nemesis", "partition", "--seed", "1", "--dry-run"});
  EXPECT_NE(asked.out.find("fault = \"partition\""), std::string::npos) << asked.err;
}

TEST_F(Replay, ADryRunNamesTheCallsThatRunExactlyThis) {
  const CommandResult drawn = clew({"test", "etcd", "--nemesis", "pause", "--time-limit", "30",
                                    "--test-count", "2", "--dry-run"});
  ASSERT_EQ(drawn.exit_code, 0) << drawn.err;
  std::istringstream lines(drawn.out);
  std::string first, second;
  std::getline(lines, first);
  std::getline(lines, second);
  const std::string call = "./clew test etcd --time-limit=30 --nemesis=pause --seed=";
  ASSERT_TRUE(first.starts_with("# " + call)) << first;
  EXPECT_NE(second.find(": " + call), std::string::npos) << second;
  const std::string seed = first.substr(first.rfind('=') + 1);
  const CommandResult again = clew({"test", "etcd", "--nemesis", "pause", "--time-limit", "30",
                                    "--test-count", "2", "--dry-run", "--seed", seed});
  EXPECT_EQ(again.out, drawn.out);
}

TEST_F(Replay, ARunIsPlayedAgainWithTheSameFaultsAtTheSameEvents) {
  if (const std::string why = testing::missing_for_clusters(); !why.empty()) GTEST_SKIP() << why;
  std::ofstream(folder_.path() / "s.toml") << R"(
[[fault]]
id = "cut"
fault = "partition"
target = "leader"
on = { ack = "write", count = 50 }
lasts = "1500ms"

[[fault]]
id = "stop"
fault = "pause"
target = "not-hit:cut"
on = { healed = "cut" }
lasts = "300ms"
)";
  const CommandResult first =
      clew({"test", "etcd", "--schedule", "s.toml", "--time-limit", "5", "--seed", "4"});
  ASSERT_EQ(first.exit_code, 0) << first.out << first.err;
  const fs::path run = fs::canonical(folder_.path() / "store/latest");
  EXPECT_TRUE(fs::exists(run / "schedule.toml"));
  const CommandResult again = clew({"replay", run.string(), "--test-count", "2"});
  EXPECT_EQ(again.exit_code, 0) << again.out << again.err;
  EXPECT_NE(again.out.find("reproduced  yes: 2 of 2, "), std::string::npos) << again.out;
  EXPECT_NE(again.out.find("How 2 runs of the same schedule agree"), std::string::npos);
  EXPECT_NE(again.out.find("applied 2, proven 2; hit: leader x2; set off by: ack x2"),
            std::string::npos)
      << again.out;
  EXPECT_NE(again.out.find("set off by: healed x2"), std::string::npos) << again.out;
  EXPECT_EQ(read_file(fs::canonical(folder_.path() / "store/latest") / "schedule.toml"),
            read_file(run / "schedule.toml"));
}

TEST_F(Replay, AsJsonItTellsEachRunAndThenHowTheyAgree) {
  if (const std::string why = testing::missing_for_clusters(); !why.empty()) GTEST_SKIP() << why;
  std::ofstream(folder_.path() / "s.toml") << "[[fault]]\nid = \"stop\"\nfault = \"pause\"\ntarget "
                                              "= \"n1\"\nat = \"500ms\"\nlasts = \"500ms\"\n";
  const CommandResult first = clew({"test", "etcd", "--nodes", "3", "--schedule", "s.toml",
                                    "--time-limit", "2", "--progress", "json"});
  ASSERT_EQ(first.exit_code, 0) << first.out << first.err;
  std::istringstream said(first.err);
  std::set<std::string> phases;
  bool applied = false;
  for (std::string line; std::getline(said, line);) {
    if (line.rfind("clew", 0) == 0) continue;        // The two lines before it starts.
    const auto event = nlohmann::json::parse(line);  // Throws if it is none.
    phases.insert(event.at("phase"));
    applied = applied || event.value("text", "").find("pause") != std::string::npos;
  }
  EXPECT_TRUE(phases.contains("load")) << first.err;
  EXPECT_TRUE(applied) << first.err;
  const CommandResult again = clew({"replay", "latest", "--test-count", "2", "--json", "--quiet"});
  EXPECT_EQ(again.exit_code, 0) << again.err;
  EXPECT_EQ(again.err, "");
  std::istringstream documents(again.out);
  std::vector<std::string> schemas;
  nlohmann::json each;
  while (documents >> std::ws && !documents.eof()) {
    documents >> each;
    schemas.push_back(each.at("schema"));
  }
  EXPECT_EQ(each.at("reproduced"), true) << each;
  EXPECT_EQ(each.at("same"), 2) << each;
  EXPECT_EQ(schemas,
            (std::vector<std::string>{"clew.results/1", "clew.results/1", "clew.replay/1"}));
}

TEST_F(Replay, WhatIsNoRunIsTold) {
  const CommandResult result = clew({"replay", "nothing-here"});
  EXPECT_EQ(result.exit_code, 254);
}

TEST_F(Replay, ABadScheduleIsToldBeforeAnythingStarts) {
  std::ofstream(folder_.path() / "s.toml") << "[[fault]]\nfault = \"kil\"\nat = 1\nlasts = 1\n";
  const CommandResult result = clew({"test", "etcd", "--schedule", "s.toml"});
  EXPECT_EQ(result.exit_code, 254);
  EXPECT_NE(result.err.find("s.toml:1: unknown fault 'kil'; did you mean 'kill'?"),
            std::string::npos)
      << result.err;
  EXPECT_FALSE(fs::exists(folder_.path() / "store"));
}

}  // namespace
}  // namespace clew
