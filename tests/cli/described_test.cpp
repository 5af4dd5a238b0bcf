// Systems that a file describes, from `clew new` on. Skipped where there is no lab or no Python.

#include <gtest/gtest.h>

#include <fstream>

#include "harness/io/atomic_file.h"
#include "tests/cli/command.h"
#include "tests/support/debian_package.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

class Described : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!std::filesystem::exists("/usr/bin/python3")) GTEST_SKIP() << "there is no python3";
    try {
      run_in_sandbox({}, [] { return 0; });
    } catch (const EnvironmentError& e) { GTEST_SKIP() << e.what(); }
    ASSERT_EQ(run({"new", "my"}), 0) << out_;
  }
  // The exit code; what was printed is in `out_`.
  int run(const std::vector<std::string>& words) {
    const CommandResult result = testing::clew(words, folder_.path());
    out_ = result.out + result.err;
    return result.exit_code;
  }
  int test(std::vector<std::string> more) {
    more.insert(more.begin(), {"test", "my.toml", "-q", "--nodes=3"});
    return run(more);
  }
  bool has(const std::string& text) const { return out_.find(text) != std::string::npos; }
  void change(const std::string& file, const std::string& what, const std::string& instead) {
    std::string text = read_file(folder_.path() / file);
    const std::size_t at = text.find(what);
    ASSERT_NE(at, text.npos) << what;
    std::ofstream(folder_.path() / file) << text.replace(at, what.size(), instead);
  }

  void enable_cas() {
    for (const std::string line : {"[client.cas]", "request = \"POST", "body = '", "refused = "})
      change("my.toml", "# " + line, line);
  }

  // Debian's, with its libraries, as the system redis fetches it. Throws EnvironmentError.
  std::string redis_server() const {
    const auto tools = fetch_debian_package("redis-tools", cache()) / "usr/bin/redis-check-rdb";
    std::filesystem::create_symlink(tools, folder_.path() / "redis-server");
    std::string folders;
    for (const char* package : {"libjemalloc2", "liblzf1", "libatomic1"})
      for (const auto& entry :
           std::filesystem::directory_iterator(fetch_debian_package(package, cache()) / "usr/lib"))
        folders += entry.path().string() + ":";
    const auto server = folder_.path() / "server";
    std::ofstream(server) << "#!/bin/sh\nexport LD_LIBRARY_PATH=" << folders << "\nexec "
                          << (folder_.path() / "redis-server").string() << " \"$@\"\n";
    std::filesystem::permissions(server, std::filesystem::perms::owner_all);
    return server;
  }

  TemporaryFolder folder_;
  std::string out_;
};

TEST_F(Described, TheSystemOfClewNewIsLinearizableUnderFaultsAndItsPlantedBugIsFound) {
  EXPECT_EQ(test({"--time-limit=6", "--nemesis-interval=2s"}), 0) << out_;
  EXPECT_TRUE(has("LINEARIZABLE  my 1 register × scenario,partition,kill,pause")) << out_;
  EXPECT_EQ(test({"--time-limit=8", "--nemesis=partition", "--nemesis-interval=2s", "--quick-reads",
                  "--verbose"}),
            1)
      << out_;
  // One node alone may be behind, or hold what never gets a majority: either may be told first.
  EXPECT_TRUE(has("NOT LINEARIZABLE")) << out_;
  EXPECT_TRUE(has("Stale read") || has("reads were stale")) << out_;
  // The run has kept the description: it is judged and repeated without the file.
  std::filesystem::rename(folder_.path() / "my.toml", folder_.path() / "other");
  EXPECT_EQ(run({"check", "latest", "-q"}), 1) << out_;
  EXPECT_FALSE(has("defaults")) << out_;
  EXPECT_EQ(run({"replay", "latest", "-q"}), 1) << out_;
}

TEST_F(Described, AClientMayBeAProgram) {
  std::string text = read_file(folder_.path() / "my.toml");
  const std::size_t verbs = text.find("\n[client.read]"), end = text.find("# ---- Who leads");
  ASSERT_NE(end, text.npos);
  text.replace(verbs, end - verbs, "\ncommand = [\"python3\", \"{here}/my-client.py\"]\n");
  std::ofstream(folder_.path() / "my.toml") << text;
  EXPECT_EQ(test({"--time-limit=6", "--nemesis-interval=2s"}), 0) << out_;
  EXPECT_EQ(
      test({"--time-limit=8", "--nemesis=partition", "--nemesis-interval=2s", "--quick-reads"}), 1)
      << out_;
}

// A real store, by nothing but the lines that describe it.
TEST_F(Described, EtcdIsTestedByAFile) {
  if (const std::string why = testing::missing_for_clusters(); !why.empty()) GTEST_SKIP() << why;
  const auto etcd = fetch_debian_package("etcd-server", cache()) / "usr/bin/etcd";
  const std::string file =
      std::string(CLEW_SOURCE_DIR) + "/harness/systems/described/example/etcd.toml";
  EXPECT_EQ(run({"test", file, "-q", "--bin", etcd.string(), "--time-limit=8",
                 "--nemesis=kill:leader", "--nemesis-interval=2s"}),
            0)
      << out_;
  EXPECT_TRUE(has("LINEARIZABLE  etcd 3.")) << out_;
  EXPECT_TRUE(has("leader change")) << out_;
}

TEST_F(Described, TheMembersOfEtcdChangeByWhatAFileSays) {
  if (const std::string why = testing::missing_for_clusters(); !why.empty()) GTEST_SKIP() << why;
  const auto etcd = fetch_debian_package("etcd-server", cache()) / "usr/bin/etcd";
  const std::string file =
      std::string(CLEW_SOURCE_DIR) + "/harness/systems/described/example/etcd.toml";
  // The hard case: a short fault, due while etcd still refuses changes, and the leader's removal
  // shows only after an election.
  std::ofstream(folder_.path() / "faults.toml")
      << "[[fault]]\nfault = \"membership\"\nkind = \"transfer\"\ntarget = \"follower\"\n"
         "at = \"500ms\"\nlasts = \"1s\"\n"
         "[[fault]]\nfault = \"membership\"\nkind = \"replace\"\ntarget = \"leader\"\n"
         "at = \"2s\"\nlasts = \"500ms\"\n";
  EXPECT_EQ(run({"test", file, "-q", "--bin", etcd.string(), "--nodes=3", "--time-limit=12",
                 "--verbose", "--schedule=faults.toml"}),
            0)
      << out_;
  EXPECT_TRUE(has("membership 2 of 2")) << out_;
  EXPECT_FALSE(has("not seen to heal")) << out_;
}

TEST_F(Described, AChangeOfMembersThatTheFileDoesNotTellIsNotDrawn) {
  std::string text =
      read_file(std::string(CLEW_SOURCE_DIR) + "/harness/systems/described/example/etcd.toml");
  text.resize(text.find("[members.transfer]"));
  std::ofstream(folder_.path() / "members.toml") << text;
  const std::vector<std::string> words{"test", "members.toml", "--dry-run", "--seed=1",
                                       "--bin=/bin/true"};
  const auto dry_run = [&](const std::string& faults) {
    std::vector<std::string> all = words;
    all.push_back("--nemesis=" + faults);
    return run(all);
  };
  EXPECT_EQ(dry_run("membership"), 0) << out_;
  EXPECT_FALSE(has("kind = \"transfer\""));
  EXPECT_EQ(dry_run("membership:transfer"), 4) << out_;
}

TEST_F(Described, RedisIsTestedByAFileInItsOwnProtocol) {
  std::string server;
  try {
    server = redis_server();
  } catch (const EnvironmentError& e) { GTEST_SKIP() << e.what(); }
  const auto kill = [&](std::vector<std::string> more) {
    more.insert(
        more.begin(),
        {"test", std::string(CLEW_SOURCE_DIR) + "/harness/systems/described/example/redis.toml",
         "-q", "--bin", server, "--nodes=1", "--time-limit=6", "--nemesis=kill",
         "--nemesis-interval=2s"});
    return run(more);
  };
  EXPECT_EQ(kill({}), 0) << out_;
  EXPECT_TRUE(has("LINEARIZABLE  redis 7.")) << out_;
  EXPECT_EQ(kill({"--forgetful"}), 1) << out_;
}

// Two of three keys are elsewhere than where the client asks.
TEST_F(Described, ClientsOfARedisClusterGoWhereItsNodesSendThem) {
  std::string server;
  try {
    server = redis_server();
  } catch (const EnvironmentError& e) { GTEST_SKIP() << e.what(); }
  const std::string file =
      std::string(CLEW_SOURCE_DIR) + "/harness/systems/described/example/redis-cluster.toml";
  EXPECT_EQ(run({"test", file, "-q", "--bin", server, "--nodes=3", "--time-limit=6",
                 "--nemesis=kill", "--nemesis-interval=2s"}),
            0)
      << out_;
  EXPECT_TRUE(has("LINEARIZABLE  redis-cluster 7.")) << out_;
  const std::string history = testing::whole(folder_.path() / "store/latest/history.jsonl");
  EXPECT_EQ(history.find("MOVED"), history.npos);
}

TEST_F(Described, AClientThatBreaksTheProtocolEndsTheStartAndIsNamed) {
  std::string text = read_file(folder_.path() / "my.toml");
  const std::size_t verbs = text.find("\n[client.read]"), end = text.find("# ---- Who leads");
  text.replace(verbs, end - verbs, "\ncommand = [\"sh\", \"{here}/client.sh\"]\n");
  std::ofstream(folder_.path() / "my.toml") << text;
  std::ofstream(folder_.path() / "client.sh")
      << "echo '{\"clew\":1,\"verbs\":[\"read\",\"write\",\"cas\"]}'\nread line\necho hello\n";
  EXPECT_EQ(test({}), 4);
  EXPECT_TRUE(has("printed 'hello', which is not a response; log to standard error")) << out_;
}

TEST_F(Described, NothingIsOverwrittenByClewNew) {
  EXPECT_EQ(run({"new", "my"}), 254);
  EXPECT_TRUE(has("my.toml is there already")) << out_;
  EXPECT_EQ(run({"new", "a/b"}), 254);
}

TEST_F(Described, AMistakeAboutTheStoreIsToldBeforeTheRun) {
  change("my.toml", "value = \"/value\"", "value = \"/version\"");
  EXPECT_EQ(test({}), 254);
  EXPECT_TRUE(has("my.toml:26: a read after a write of 71 gives 1, not 71")) << out_;
}

TEST_F(Described, AnAnswerThatTheFileDoesNotExplainIsToldWithTheLine) {
  change("my.toml", "absent = 404", "# absent = 404");
  EXPECT_EQ(test({}), 254);
  EXPECT_TRUE(
      has("my.toml:26: n1 responds to a read with HTTP 404: \"no such key\", and nothing here says "
          "what that means: is it ok, absent or fail?"))
      << out_;
}

TEST_F(Described, AServerThatEndsIsToldWithItsLastWords) {
  change("my.toml", "--listen=", "--lissen=");
  EXPECT_EQ(test({}), 4);
  ASSERT_TRUE(has(" does not stay up: it exited with 2: ")) << out_;
  EXPECT_TRUE(has("the following arguments are required: --listen")) << out_;
  EXPECT_TRUE(has("nodes/" + out_.substr(out_.find(" does not stay up") - 2, 2) + "/log")) << out_;
}

TEST_F(Described, AServerThatExitsAtATrialRequestIsReportedWithThatRequest) {
  enable_cas();
  change("my-store.py", R"("POST": compare_and_swap)", R"("POST": lambda *_: os._exit(9))");
  EXPECT_EQ(test({}), 4);
  EXPECT_TRUE(has("a cas from 71 to 72")) << out_;
  EXPECT_TRUE(has("does not stay up: it exited with 9")) << out_;
}

TEST_F(Described, ACrashAtATrialRequestIsAFinding) {
  enable_cas();
  change("my-store.py", R"("POST": compare_and_swap)", R"("POST": lambda *_: os.abort())");
  EXPECT_EQ(test({}), 1);
  EXPECT_TRUE(has("A TRIAL REQUEST FAILED") && has("a cas from 71 to 72")) << out_;
  EXPECT_EQ(run({"check", "latest"}), 1) << out_;
}

TEST_F(Described, APanicAtATrialRequestIsAFinding) {
  enable_cas();
  change("my-store.py", R"("POST": compare_and_swap)",
         R"("POST": lambda *_: os._exit(os.write(2, b"panic: a bug\n")))");
  change("my.toml", "summary =", "broken = [\"panic: \"]\nsummary =");
  EXPECT_EQ(test({}), 1);
  EXPECT_TRUE(has("panic: a bug")) << out_;
}

TEST_F(Described, AWrongResponseToATrialRequestIsAFindingOnlyIfTheFileIsVerified) {
  enable_cas();
  change("my.toml", R"("new": {new})", R"("new": 1{new})");
  EXPECT_EQ(test({}), 254) << out_;
  change("my.toml", "summary =", "verified = true\nsummary =");
  EXPECT_EQ(test({}), 1);
  EXPECT_TRUE(has("Before the load, a read after a cas from 71 to 72 gives 172, not 72")) << out_;
}

TEST_F(Described, AProgramThatIsNotThereIsToldWithTheLine) {
  change("my.toml", "\"python3\"", "\"pithon3\"");
  EXPECT_EQ(test({}), 254);
  EXPECT_TRUE(has("my.toml:8: there is no program 'pithon3' that can be run")) << out_;
}

}  // namespace
}  // namespace clew
