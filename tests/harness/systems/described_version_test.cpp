// The versions of a described system: where each is, and how it gets there.

#include <gtest/gtest.h>

#include <fstream>

#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/systems/described/versioned_system.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

constexpr const char* rest = R"(
[service]
command = ["sh", "{program}"]
[client]
port = 80
read = { request = "GET /{key}" }
)";

class DescribedVersions : public ::testing::Test {
 protected:
  void SetUp() override {
    for (const char* name : {"old", "new"}) std::ofstream(folder_.path() / name) << "1.2.7\n";
  }
  // What the system is that has these versions, or its mistake, without the folder.
  std::string prepare(const std::string& versions, const std::string& asked = "",
                      const std::string& top = "") {
    std::ofstream(file_) << top << "[versions]\n" << versions << rest;
    try {
      Description what = read_description(file_);
      what.name = "my.toml";
      VersionedSystem<PlainSystem> system(what, {});
      if (!asked.empty()) system.servers().ask(asked, nodes_);
      system.prepare(cache());
      warnings_ = system.servers().warnings();
      programs_.clear();
      for (int id = 1; id <= 3; ++id)
        programs_.push_back(system.servers().program({.id = id, .name = "n" + std::to_string(id)}));
      return system.version();
    } catch (const std::exception& e) {
      std::string text = e.what();
      const std::string folder = folder_.path().string() + "/";
      for (std::size_t at = 0; (at = text.find(folder)) != text.npos;)
        text.erase(at, folder.size());
      return text;
    }
  }
  fs::path cache() const { return folder_.path() / "cache"; }

  const TemporaryFolder folder_;
  const fs::path file_ = folder_.path() / "my.toml";
  const std::vector<std::string> nodes_{"n1", "n2", "n3"};
  std::vector<std::string> warnings_{};
  std::vector<fs::path> programs_{};
};

constexpr const char* two = "\"1.1\" = \"{here}/old\"\n\"1.2\" = \"new\"\n";

TEST_F(DescribedVersions, EachNodeHasTheProgramOfItsVersion) {
  EXPECT_EQ(prepare(two), "1.2") << "the last one";
  EXPECT_EQ(programs_.at(0), folder_.path() / "new");
  EXPECT_EQ(prepare(two, "1.2,n2=1.1"), "1.2,n2=1.1");
  EXPECT_EQ(programs_.at(0), folder_.path() / "new");
  EXPECT_EQ(programs_.at(1), folder_.path() / "old");
  EXPECT_EQ(prepare(two, "1.1..1.2"), "1.1..1.2");
  EXPECT_EQ(programs_.at(1), folder_.path() / "old");
}

TEST_F(DescribedVersions, AVersionThatIsNotThereIsToldWithThoseThatAre) {
  EXPECT_EQ(prepare(two, "1.3"), "there is no my.toml '1.3' to be had; known: 1.1, 1.2");
  EXPECT_EQ(prepare("\"1.1\" = \"nothing\"\n"), "my.toml: there is no nothing");
}

TEST_F(DescribedVersions, AProgramIsAskedWhatItIs) {
  const std::string asks = "version = [\"cat\", \"{program}\"]\n";
  EXPECT_EQ(prepare(two, "1.2", asks), "1.2.7");
  EXPECT_TRUE(warnings_.empty());
  EXPECT_EQ(prepare(two, "1.1", asks), "1.2.7");
  EXPECT_EQ(warnings_, std::vector<std::string>{"my.toml@1.1 reports its version as 1.2.7"});
}

TEST_F(DescribedVersions, AreFetchedOnceByACommandAndAgainWhereItIsAnotherOne) {
  const auto fetch = [&](const std::string& more) {
    return prepare("\"1.1\" = { fetch = \"echo {version} >> {here}/log; echo x > s" + more +
                   "\", program = \"s\" }\n");
  };
  EXPECT_EQ(fetch(""), "1.1");
  EXPECT_EQ(read_file(programs_.at(0)), "x\n");
  EXPECT_EQ(fetch(""), "1.1");
  EXPECT_EQ(read_file(folder_.path() / "log"), "1.1\n");
  EXPECT_EQ(fetch("; echo y > s"), "1.1");
  EXPECT_EQ(read_file(programs_.at(0)), "y\n");
  EXPECT_EQ(fetch("; echo ERROR: no network >&2; exit 6"),
            "cannot fetch my.toml 1.1 (fetched by its own command: no network)");
}

TEST_F(DescribedVersions, AnotherHashIsRefusedAndNothingIsKept) {
  // echo x | sha256sum
  const std::string right = "73cb3858a687a8494ca3323053016282f3dad39d42cf62ca4e79dda2aac7d9ac";
  const std::string wrong(64, 'a');
  const auto fetch = [&](const std::string& sum) {
    return prepare("\"1.1\" = { fetch = \"echo x > s\", program = \"s\", sha256 = \"" + sum +
                   "\" }\n");
  };
  EXPECT_EQ(fetch(wrong),
            "cannot fetch my.toml 1.1 (fetched by its own command: s has the sha256 " + right +
                ", not " + wrong + ")");
  EXPECT_EQ(fetch(right), "1.1");
  EXPECT_EQ(fetch(wrong).substr(0, 12), "cannot fetch") << "what was kept has another hash";
  EXPECT_NE(prepare("\"1.1\" = { program = \"old\", sha256 = \"" + wrong + "\" }\n")
                .find("old has the sha256 "),
            std::string::npos);
}

TEST_F(DescribedVersions, AMistakeIsToldWithItsLineAndHowToMendIt) {
  EXPECT_EQ(prepare("1.1 = \"old\"\n"),
            "my.toml:2: the version 1 has no program; write versions in quotes, such as \"1.1\" = "
            "\"{here}/my-server-1.1\"");
  EXPECT_EQ(prepare("\"a/b\" = \"old\"\n"),
            "my.toml:2: 'a/b' is not a version name; write it as \"1.4.2\"");
  EXPECT_EQ(prepare("\"1.1\" = { program = \"old\", sha256 = \"12\" }\n"),
            "my.toml:2: sha256 must be 64 digits, as sha256sum prints them");
  EXPECT_EQ(prepare(two, "", "version = \"1\"\n"),
            "my.toml:1: [versions] gives the version: remove version, or write the command that "
            "prints it, such as [\"{program}\", \"--version\"]");
  EXPECT_EQ(prepare(two, "", "version = [\"cat\", \"old\"]\n"),
            "my.toml:1: version must run {program}: there are several");
  std::ofstream(file_) << "[versions]\n"
                       << two << "[service]\ncommand = [\"x\"]\n[client]\n"
                       << "port = 80\nread = { request = \"GET /\" }\n";
  try {
    read_description(file_);
    ADD_FAILURE() << "all versions would run the same";
  } catch (const UsageError& e) {
    EXPECT_NE(std::string(e.what()).find("no service uses the [versions]"), std::string::npos)
        << e.what();
  }
}

}  // namespace
}  // namespace clew
