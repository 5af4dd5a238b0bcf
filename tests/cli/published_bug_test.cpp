#include "harness/campaigns/bugs/published_bug.h"

#include <gtest/gtest.h>

#include <regex>

#include "harness/campaigns/bugs/collection.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/util/text.h"
#include "tests/cli/command.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

constexpr std::string_view one_node_bug = R"([bug]
title = "A node forgets"
link = "https://example.org/1"
explanation = """
One. Two.
Three."""
system = "etcd"
options = ["--nodes=1", "--time-limit=3", "--rate=200", "--node-arg=--quota-backend-bytes=90000000"]
findings = ["lost-write", "stale-read", "revision-going-back"]

[bug.fixed]
options = ["--time-limit=1"]
)";
constexpr std::string_view erase_fault = R"(
[[fault]]
id = "control"
fault = "erase"
on = { ack = "write", count = 20 }
lasts = "100ms"
)";

std::string changed_bug(std::string_view what, std::string_view by) {
  return replace_all(std::string(one_node_bug), what, by);
}

std::string refusal_of_bug(const std::string& text) {
  try {
    parse_bug(text, "b.toml");
  } catch (const UsageError& e) { return e.what(); }
  return "accepted";
}

TEST(PublishedBug, TheCureReplacesOptionsOfTheSameName) {
  const PublishedBug bug = parse_bug(std::string(one_node_bug), "bugs/etcd-1.toml");
  EXPECT_EQ(bug.name, "etcd-1");
  EXPECT_EQ(join(command_for(bug, true, "bugs/etcd-1.toml").arguments({"test"}), " "),
            "test etcd --nodes=1 --rate=200 --node-arg=--quota-backend-bytes=90000000 "
            "--time-limit=1 --nemesis=none");
}

TEST(PublishedBug, ADescriptionLiesBesideTheFileWhichIsTheSchedule) {
  const std::string text = changed_bug("\"etcd\"", "\"my.toml@2\"") + std::string(erase_fault);
  const auto words =
      command_for(parse_bug(text, "bugs/my-1.toml"), false, "bugs/my-1.toml").arguments({"test"});
  EXPECT_EQ(words.at(1), "bugs/my.toml@2");
  EXPECT_EQ(words.back(), "--schedule=bugs/my-1.toml");
}

TEST(PublishedBug, AFileFromWindowsReadsTheSame) {
  EXPECT_EQ(parse_bug("\xEF\xBB\xBF" + changed_bug("\n", "\r\n"), "b.toml").explanation,
            "One. Two. Three.");
}

TEST(PublishedBug, ItAffectsTheVersionsThatItNames) {
  const PublishedBug bug = parse_bug(
      changed_bug("system =",
                  "versions = [\"..3.4.9\", \"3.5.2..3.5.10\", \"3.8\", \"4.1..\"]\nsystem ="),
      "b.toml");
  for (const char* version : {"3.3.30", "3.4.9", "3.5.2", "3.5.10", "3.8.0-rc.1", "3.8.44", "5.0"})
    EXPECT_TRUE(bug.affects(version)) << version;
  for (const char* version : {"3.4.10", "3.5.1", "3.5.11", "3.7.1", "3.80.0", "4.0.9"})
    EXPECT_FALSE(bug.affects(version)) << version;
  const PublishedBug released = parse_bug(changed_bug("\"etcd\"", "\"etcd@3.5.1\""), "b.toml");
  EXPECT_TRUE(released.affects("3.5.1"));
  EXPECT_FALSE(released.affects("3.5.16"));
}

TEST(PublishedBug, EachMistakeIsNamedWithItsLine) {
  const std::vector<std::pair<std::string, std::string>> mistakes{
      {"", "b.toml: the table [bug] is missing"},
      {changed_bug("title", "titel"), "b.toml:2: unknown key of [bug] 'titel'; did you mean"},
      {changed_bug("system =", "#"), "b.toml:1: [bug] needs the key system"},
      {changed_bug("\"etcd\"", "3"), "b.toml:7: system must be a string"},
      {changed_bug("system =", "versions = [\"<3.5\"]\nsystem ="), "b.toml:7: write '<3.5' as"},
      {changed_bug("--nodes=1", "--nodes 1"), "b.toml:8: write '--nodes 1' as"},
      {changed_bug("findings = [", "findings = [] #"), "b.toml:9: findings must be a list"},
      {changed_bug("options = [\"--time", "#"), "b.toml:11: [bug.fixed] needs a system or options"},
      {std::string(one_node_bug) + "[[faults]]\n", "b.toml:13: unknown table 'faults'"},
      {"[bug", "b.toml:1: "}};
  for (const auto& [text, start] : mistakes)
    EXPECT_EQ(refusal_of_bug(text).substr(0, start.size()), start);
}

TEST(PublishedBug, EachOfTheCollectionIsARunThatClewAccepts) {
  const TemporaryFolder folder;
  const std::vector<PublishedBug> bugs = published_bugs();
  EXPECT_GE(bugs.size(), 12U);
  for (const PublishedBug& bug : bugs) {
    EXPECT_TRUE(std::regex_match(bug.name, std::regex("[a-z]+-[a-z0-9]+"))) << bug.name;
    EXPECT_FALSE(bug.link.empty()) << bug.name;
    EXPECT_EQ(split_by(bug.explanation, ". ").size(), 3U) << bug.name;
    EXPECT_NE(bug.affected.system.find('@'), std::string::npos) << bug.name << " pins no version";
    for (const bool fixed : {false, true}) {
      if (fixed && bug.cure_text().empty()) continue;
      std::vector<std::string> words =
          command_for(bug, fixed, unpack_bug(bug.name, folder.path())).arguments({"test"});
      words.emplace_back("--dry-run");
      const CommandResult result = testing::clew(words, folder.path());
      constexpr int machine_lacks_something = 4;  // Such as FUSE.
      const bool lacks_java = result.err.find("there is no program 'java'") != std::string::npos;
      EXPECT_TRUE(result.exit_code == 0 || result.exit_code == machine_lacks_something ||
                  lacks_java)
          << bug.name << ": " << result.err;
    }
  }
}

TEST(PublishedBug, AMisspeltNameGetsTheNearest) {
  const CommandResult result = testing::clew({"reproduce", "etcd-13767"});
  EXPECT_EQ(result.exit_code, 254);
  EXPECT_NE(result.err.find("did you mean 'etcd-13766'?"), std::string::npos) << result.err;
}

TEST(PublishedBug, AMissingFileIsNamed) {
  const CommandResult result = testing::clew({"reproduce", "MY-1.TOML"});
  EXPECT_EQ(result.exit_code, 254);
  EXPECT_NE(result.err.find("MY-1.TOML: no such file; give"), std::string::npos) << result.err;
}

class ReproduceOwnBug : public ::testing::Test {
 protected:
  void SetUp() override {
    if (const std::string why = testing::missing_for_clusters(); !why.empty()) GTEST_SKIP() << why;
  }

  void expect(const std::string& text, const std::string& flag, int code, const std::string& said) {
    write_file_atomically(folder_.path() / "etcd-1.toml", text);
    const CommandResult result = testing::clew({"reproduce", "etcd-1.toml", flag}, folder_.path());
    EXPECT_EQ(result.exit_code, code) << result.out << result.err;
    EXPECT_NE(result.out.find(said), std::string::npos) << result.out << result.err;
  }

  TemporaryFolder folder_;
};

TEST_F(ReproduceOwnBug, OnlyTheExpectedFindingCounts) {
  const std::string faults(erase_fault);
  expect(std::string(one_node_bug) + faults, "-q", 1, "reproduced in 1 of 1 run");
  expect(changed_bug("findings = [", "findings = [\"two-holders\"] #") + faults, "--json", 2,
         "\"reproduced\":0,\"passed\":0,\"other_failures\":1");
}

TEST_F(ReproduceOwnBug, APassIsASuccessOnlyOfTheCure) {
  expect(changed_bug("limit=3", "limit=1"), "-q", 2, "reproduced in 0 of 1 run");
  expect(std::string(one_node_bug), "--fixed", 0, "--time-limit=1 passed in 1 of 1 run");
}

}  // namespace
}  // namespace clew
