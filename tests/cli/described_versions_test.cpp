// The small store of `clew new` in two versions. Skipped where there is no lab or no Python.

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>

#include "harness/io/atomic_file.h"
#include "harness/value.h"
#include "tests/cli/command.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

class VersionsOfAFile : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!fs::exists("/usr/bin/python3")) GTEST_SKIP() << "there is no python3";
    try {
      run_in_sandbox({}, [] { return 0; });
    } catch (const EnvironmentError& e) { GTEST_SKIP() << e.what(); }
    ASSERT_EQ(run({"new", "my"}), 0) << out_;
    fs::copy_file(folder_.path() / "my-store.py", folder_.path() / "my-store-2.py");
    change("version = \"1\"", "#");
    change("{here}/my-store.py", "{program}");
    std::ofstream(folder_.path() / "my.toml", std::ios::app)
        << "[versions]\n\"1.1\" = \"{here}/my-store.py\"\n\"1.2\" = \"{here}/my-store-2.py\"\n";
  }
  // The exit code; what was printed is in `out_`.
  int run(const std::vector<std::string>& words) {
    const CommandResult result = testing::clew(words, folder_.path());
    out_ = result.out + result.err;
    return result.exit_code;
  }
  bool has(const std::string& text) const { return out_.find(text) != std::string::npos; }
  void change(const std::string& what, const std::string& instead) {
    std::string text = read_file(folder_.path() / "my.toml");
    const std::size_t at = text.find(what);
    ASSERT_NE(at, text.npos) << what;
    std::ofstream(folder_.path() / "my.toml") << text.replace(at, what.size(), instead);
  }
  // On a busy machine a turn may come to nothing.
  std::ptrdiff_t upgraded() const {
    const Value results = parse_json(testing::whole(folder_.path() / "store/latest/results.json"));
    const auto& faults = results.find("faults")->as_list();
    return std::count_if(faults.begin(), faults.end(), [](const Value& fault) {
      return fault.find("evidence")->as_text().find(" had 1.1, runs 1.2") != std::string::npos;
    });
  }

  const TemporaryFolder folder_;
  std::string out_;
};

TEST_F(VersionsOfAFile, AreUpgradedNodeByNodeUnderLoadAndThatIsRepeatedWithoutTheFile) {
  EXPECT_EQ(run({"test", "my.toml@1.1..1.2", "-q", "--nodes=3", "--nemesis=none", "--rate=200",
                 "--time-limit=6"}),
            0)
      << out_;
  EXPECT_TRUE(has("LINEARIZABLE  my 1.1..1.2 register")) << out_;
  EXPECT_GE(upgraded(), 2) << out_;
  fs::remove(folder_.path() / "my.toml");
  EXPECT_EQ(run({"replay", "latest", "-q"}), 0) << out_;
  EXPECT_GE(upgraded(), 2) << out_;
}

TEST_F(VersionsOfAFile, AreListedAndCompletedAsTheyAreTyped) {
  EXPECT_EQ(run({"list", "versions", "my.toml"}), 0) << out_;
  EXPECT_TRUE(has("my.toml@1.1")) << out_;
  EXPECT_TRUE(has("my-store-2.py; the one without an @")) << out_;
  EXPECT_EQ(run({"list", "versions"}), 0) << out_;
  EXPECT_TRUE(has("my.toml@1.1")) << out_;
  run({"__complete", "bash", "clew", "test", "my.toml", "@", "1."});
  EXPECT_TRUE(has("1.1\t") && has("1.2\t")) << out_;
}

TEST_F(VersionsOfAFile, ThatAreNotThereAreToldWithThoseThatAre) {
  EXPECT_EQ(run({"test", "my.toml@1.3", "--dry-run"}), 254);
  EXPECT_EQ(out_, "clew: there is no my.toml '1.3' to be had; known: 1.1, 1.2\n");
  EXPECT_EQ(run({"new", "other"}), 0);
  EXPECT_EQ(run({"test", "other.toml@1.1", "--dry-run"}), 254);
  EXPECT_EQ(out_,
            "clew: other.toml@1.1: other.toml has no [versions]; write there \"1.1\" = "
            "\"{here}/my-server-1.1\"\n");
}

}  // namespace
}  // namespace clew
