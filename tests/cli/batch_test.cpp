// Matrices that several machines share: which shard is whose, who goes on after a crash, and one
// summary of all.

#include <gtest/gtest.h>
#include <signal.h>

#include <cstdlib>
#include <fstream>
#include <thread>

#include "harness/campaigns/shards/scheduler.h"
#include "harness/io/atomic_file.h"
#include "tests/cli/command.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

bool tells(const std::string& text, const std::string& what) {
  return text.find(what) != std::string::npos;
}

class ShardAuto
    : public ::testing::TestWithParam<std::vector<std::pair<std::string, std::string>>> {
 protected:
  void TearDown() override {
    for (const auto& [name, value] : GetParam()) ::unsetenv(name.c_str());
  }
};

TEST_P(ShardAuto, IsWhatTheSchedulerSays) {
  for (const auto& [name, value] : GetParam()) ::setenv(name.c_str(), value.c_str(), 1);
  EXPECT_EQ(shard_here("auto"), "3/4");
  EXPECT_EQ(shard_here("auto/4"), "3/4");
  if (!GetParam().front().first.starts_with("SLURM")) { EXPECT_EQ(shard_here("auto/9"), "3/9"); }
  EXPECT_EQ(shard_here("2/5"), "2/5") << "who says it himself is right";
  EXPECT_TRUE(batch_here().ends_with("-77")) << batch_here();
}

INSTANTIATE_TEST_SUITE_P(
    Of, ShardAuto,
    ::testing::Values(
        std::vector<std::pair<std::string, std::string>>{{"SLURM_ARRAY_TASK_ID", "14"},
                                                         {"SLURM_ARRAY_TASK_MIN", "10"},
                                                         {"SLURM_ARRAY_TASK_STEP", "2"},
                                                         {"SLURM_ARRAY_TASK_COUNT", "4"},
                                                         {"SLURM_ARRAY_JOB_ID", "77"}},
        std::vector<std::pair<std::string, std::string>>{
            {"CI_NODE_INDEX", "3"}, {"CI_NODE_TOTAL", "4"}, {"CI_PIPELINE_ID", "77"}},
        std::vector<std::pair<std::string, std::string>>{{"BUILDKITE_PARALLEL_JOB", "2"},
                                                         {"BUILDKITE_PARALLEL_JOB_COUNT", "4"},
                                                         {"BUILDKITE_BUILD_ID", "77"}},
        std::vector<std::pair<std::string, std::string>>{
            {"CIRCLE_NODE_INDEX", "2"}, {"CIRCLE_NODE_TOTAL", "4"}, {"CIRCLE_WORKFLOW_ID", "77"}}),
    [](const auto& about) { return about.param.front().first; });

// The shard, or the error, for a task of an array with the variables that Slurm sets for it.
std::string slurm_shard(const std::string& typed, int task, const std::vector<int>& array,
                        int step = 1) {
  const std::vector<std::pair<const char*, int>> variables{
      {"SLURM_ARRAY_TASK_ID", task},
      {"SLURM_ARRAY_TASK_MIN", array.front()},
      {"SLURM_ARRAY_TASK_MAX", array.back()},
      {"SLURM_ARRAY_TASK_STEP", step},
      {"SLURM_ARRAY_TASK_COUNT", static_cast<int>(array.size())}};
  for (const auto& [name, value] : variables) ::setenv(name, std::to_string(value).c_str(), 1);
  std::string result;
  try {
    result = shard_here(typed);
  } catch (const UsageError& e) { result = e.what(); }
  for (const auto& [name, value] : variables) ::unsetenv(name);
  return result;
}

TEST(SlurmArray, ACompleteRangeNumbersTheShards) {
  EXPECT_EQ(slurm_shard("auto", 0, {0, 1, 2}), "1/3");
  EXPECT_EQ(slurm_shard("auto/3", 103, {101, 102, 103}), "3/3");
  EXPECT_EQ(slurm_shard("auto", 7, {1, 3, 5, 7}, 2), "4/4");
  EXPECT_EQ(slurm_shard("auto", 1, {1}), "1/1");
  EXPECT_EQ(slurm_shard("5/12", 5, {5}), "5/12");
}

TEST(SlurmArray, APartOfAnArrayOrAListIsRefused) {
  EXPECT_PRED2(tells, slurm_shard("auto/12", 5, {5}), "has only task 5");
  EXPECT_PRED2(tells, slurm_shard("auto/12", 5, {5}), "--shard $SLURM_ARRAY_TASK_ID/12");
  EXPECT_PRED2(tells, slurm_shard("auto", 5, {5}), "has only task 5");
  EXPECT_PRED2(tells, slurm_shard("auto/12", 6, {5, 6}), "has 2 tasks, not 12");
  for (const int task : {1, 3, 5, 7})
    EXPECT_PRED2(tells, slurm_shard("auto", task, {1, 3, 5, 7}), "a list with gaps");
  EXPECT_PRED2(tells, slurm_shard("auto", 4, {1, 3, 4}, 2), "a list with gaps");
}

class SharedMatrix : public ::testing::Test {
 protected:
  static void SetUpTestSuite() { missing_ = testing::missing_for_clusters(); }
  void SetUp() override {
    for (const char* name : {"GITHUB_ACTIONS", "GITLAB_CI", "BUILDKITE", "GITHUB_STEP_SUMMARY"})
      ::unsetenv(name);
    std::ofstream(folder_.path() / "m.toml") << R"(
[options]
nodes = 3
time-limit = "1s"
[[matrix]]
system = "etcd"
workload = "register"
nemesis = "none"
seeds = 3
)";
  }
  void need_clusters() {
    if (!missing_.empty()) GTEST_SKIP() << missing_;
  }
  CommandResult run(std::vector<std::string> words) const {
    return testing::clew(std::move(words), folder_.path());
  }
  std::size_t runs_in(const std::string& store) const {
    std::size_t count = 0;
    std::error_code error;
    for (const auto& entry :
         fs::directory_iterator(folder_.path() / store / "etcd-register", error))
      count += entry.is_symlink() ? 0U : 1U;
    return count;
  }

  TemporaryFolder folder_;
  static inline std::string missing_;
};

TEST_F(SharedMatrix, HasTheSameSeedsOnAllMachines) {
  const auto shown = [&](const std::string& batch) {
    return run({"test-all", "m.toml", "--dry-run", "--batch", batch}).out;
  };
  EXPECT_EQ(shown("monday"), shown("monday"));
  EXPECT_NE(shown("monday"), shown("tuesday"));
  const CommandResult kubernetes = run({"test-all", "m.toml", "--dry-run", "--shard", "auto"});
  EXPECT_EQ(kubernetes.exit_code, 254);
  EXPECT_TRUE(tells(kubernetes.err, "no scheduler was detected")) << kubernetes.err;
  EXPECT_EQ(run({"test-all", "m.toml", "--batch", "../x"}).exit_code, 254);
}

TEST_F(SharedMatrix, GoesOnWhereAKilledShardWas) {
  need_clusters();
  if (IsSkipped()) return;
  const fs::path told = folder_.path() / "store/test-all/night/1-of-1/batch.jsonl";
  {
    SpawnOptions options{.argv = {CLEW_BINARY, "test-all", "m.toml", "-q", "--batch", "night"}};
    for (const char* name : {"PATH", "HOME", "CLEW_CACHE", "XDG_CACHE_HOME"})
      if (const char* value = std::getenv(name))
        options.env.push_back(std::string(name) + "=" + value);
    options.cwd = folder_.path();
    options.log = folder_.path() / "output";
    const Process clew(options);
    const Deadline deadline = Clock::now() + std::chrono::seconds(60);
    while (!fs::exists(told) && Clock::now() < deadline)
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
    ASSERT_EQ(::kill(clew.pid(), SIGKILL), 0);
    ASSERT_TRUE(clew.await(Life::gone, deadline));
  }
  const CommandResult broken = run({"collect"});
  EXPECT_EQ(broken.exit_code, 4) << broken.out;
  EXPECT_TRUE(tells(broken.out,
                    "shard 1/1 ended after 1 of 3 runs; start it again: "
                    "./clew test-all m.toml --batch=night --shard=1/1"))
      << broken.out;
  const CommandResult again = run({"test-all", "m.toml", "--batch", "night"});
  EXPECT_EQ(again.exit_code, 0) << again.out << again.err;
  EXPECT_TRUE(tells(again.err, "1 of them are done; going on with the others")) << again.err;
  EXPECT_TRUE(tells(again.out, "3 runs")) << again.out;
  EXPECT_EQ(run({"collect"}).exit_code, 0);
  EXPECT_LE(runs_in("store"), 4U) << "one was cut off, none is run twice";
}

TEST_F(SharedMatrix, IsCollectedFromTheStoresOfItsMachines) {
  need_clusters();
  if (IsSkipped()) return;
  const auto shard = [&](const std::string& which, const std::string& store) {
    return run({"test-all", "m.toml", "-q", "--batch", "night", "--shard", which, "--store", store,
                "--publish",
                "mkdir -p \"all/$CLEW_PLACE\" && cp -r \"$CLEW_RUN/.\" \"all/$CLEW_PLACE\""});
  };
  ASSERT_EQ(shard("1/2", "a").exit_code, 0);
  const CommandResult half = run({"collect", "a"});
  EXPECT_EQ(half.exit_code, 4);
  EXPECT_TRUE(tells(half.out, "shard 2/2 is not there")) << half.out;
  ASSERT_EQ(shard("2/2", "b").exit_code, 0);
  for (const std::vector<std::string>& stores :
       {std::vector<std::string>{"a", "b"}, std::vector<std::string>{"all"}}) {
    std::vector<std::string> words{"collect"};
    words.insert(words.end(), stores.begin(), stores.end());
    const CommandResult whole = run(words);
    EXPECT_EQ(whole.exit_code, 0) << whole.out << whole.err;
    EXPECT_TRUE(tells(whole.out, "3 runs: 3 LINEARIZABLE; exit code 0")) << whole.out;
    const fs::path night = folder_.path() / stores.front() / "test-all/night";
    EXPECT_TRUE(tells(read_file(night / "junit.xml"), "etcd register × none #3"));
    EXPECT_TRUE(tells(read_file(night / "summary.md"), "3 runs"));
  }
}

TEST_F(SharedMatrix, TheRunsOfATestAreShardedAndResumedAlike) {
  need_clusters();
  if (IsSkipped()) return;
  const auto test = [&](const std::string& shard, const std::string& last = "-q") {
    return run({"test", "etcd", "--nodes=3", "--nemesis=none", "--time-limit=1", "--test-count=3",
                "--seed=7", "--batch=b", "--shard=" + shard, last});
  };
  EXPECT_TRUE(tells(test("1/2", "--dry-run").out, " --seed=7 "));
  const CommandResult first = test("1/2");
  ASSERT_EQ(first.exit_code, 0) << first.out << first.err;
  EXPECT_EQ(test("1/2").exit_code, 0);
  EXPECT_EQ(runs_in("store"), 2U) << "a shard that is done runs nothing again";
  const CommandResult half = run({"collect", "store", "--batch=b"});
  EXPECT_EQ(half.exit_code, 4);
  EXPECT_TRUE(tells(half.out, "start its clew test again, with --shard=2/2")) << half.out;
  EXPECT_EQ(test("2/2").exit_code, 0);
  const CommandResult all = run({"collect", "store", "--batch=b"});
  EXPECT_EQ(all.exit_code, 0) << all.out << all.err;
  EXPECT_TRUE(tells(all.out, "3 LINEARIZABLE")) << all.out;
}

TEST_F(SharedMatrix, SaysWhatCouldNotBePublished) {
  need_clusters();
  if (IsSkipped()) return;
  const CommandResult result =
      run({"test-all", "m.toml", "-q", "--shard", "1/3", "--publish", "echo try >>tries; false"});
  EXPECT_EQ(result.exit_code, 0) << "the verdict stands";
  EXPECT_TRUE(tells(result.err, "is not published")) << result.err;
  EXPECT_GE(read_file(folder_.path() / "tries").size(), 3 * std::string("try\n").size());
}

}  // namespace
}  // namespace clew
