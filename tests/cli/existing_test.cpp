// A system that runs already, which clew only asks. The test breaks it meanwhile.

#include <gtest/gtest.h>

#include <array>
#include <csignal>
#include <future>
#include <memory>
#include <set>
#include <vector>

#include "harness/io/history_file.h"
#include "harness/node/process.h"
#include "tests/cli/command.h"
#include "tests/support/debian_package.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

using namespace std::chrono_literals;

constexpr const char* running_toml = R"(
existing = true
nodes = ["127.43.0.1", "127.43.0.2", "127.43.0.3"]
[client]
port = 8080
read = { request = "GET /kv/{key}", value = "/value", absent = 404 }
write = { request = "PUT /kv/{key}", body = "{value}" }
cas = { request = "POST /kv/{key}", body = '{"old": {old}, "new": {new}}', refused = 409 }
)";

// The store of `clew new` as somebody else runs it, whose nodes die and stand still.
class Existing : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!std::filesystem::exists("/usr/bin/python3")) GTEST_SKIP() << "there is no python3";
    ASSERT_EQ(testing::clew({"new", "my"}, folder_.path()).exit_code, 0);
    std::ofstream(folder_.path() / "running.toml") << running_toml;
  }

  void start(std::size_t node) {
    const auto data = folder_.path() / std::to_string(node);
    std::filesystem::create_directories(data);
    SpawnOptions options{
        .argv = {"/usr/bin/python3", "my-store.py", "--listen=127.43.0." + std::to_string(node + 1),
                 "--peers=127.43.0.1,127.43.0.2,127.43.0.3", "--data=" + data.string()},
        .env = environment_with({}),
        .log = data / "log",
        .cwd = folder_.path()};
    if (quick_reads_) options.argv.emplace_back("--quick-reads");
    servers_.at(node) = std::make_unique<Process>(options);
  }

  // Before that clew looks whether all nodes answer.
  bool load_began() const {
    std::error_code error;
    for (const auto& entry :
         std::filesystem::recursive_directory_iterator(folder_.path() / "store", error))
      if (entry.path().filename() == "history.jsonl" && entry.file_size(error) > 0) return true;
    return false;
  }

  // What clew says of eight seconds of load, while one node after another is frozen, and killed.
  CommandResult judged() {
    for (std::size_t node = 0; node < servers_.size(); ++node) start(node);
    auto result = std::async(std::launch::async, [this] {
      return testing::clew({"test", "running.toml", "-q", "--verbose", "--time-limit=8"},
                           folder_.path());
    });
    while (!load_began() && result.wait_for(50ms) != std::future_status::ready) continue;
    for (std::size_t turn = 0; result.wait_for(400ms) != std::future_status::ready; ++turn) {
      const std::size_t node = turn % servers_.size();
      servers_.at(node)->signal(SIGSTOP);
      result.wait_for(600ms);
      servers_.at(node)->signal(SIGCONT);
      if (turn % 2 == 0) continue;
      servers_.at(node).reset();
      start(node);
    }
    return result.get();
  }

  const TemporaryFolder folder_;
  bool quick_reads_ = false;
  std::array<std::unique_ptr<Process>, 3> servers_{};
};

TEST_F(Existing, AClusterThatRunsAlreadyIsLinearizableThoughOthersBreakIt) {
  const CommandResult result = judged();
  EXPECT_EQ(result.exit_code, 0) << result.out << result.err;
  EXPECT_NE(result.out.find("LINEARIZABLE  running"), std::string::npos) << result.out;
}

TEST_F(Existing, AStaleReadOfAClusterThatRunsAlreadyIsFound) {
  quick_reads_ = true;
  const CommandResult result = judged();
  EXPECT_EQ(result.exit_code, 1) << result.out << result.err;
  EXPECT_NE(result.out.find(" stale, by"), std::string::npos) << result.out;
}

TEST_F(Existing, AnEtcdOfSomebodyElseIsTestedTwiceAndRunsOn) {
  if (const std::string why = testing::missing_for_clusters(); !why.empty()) GTEST_SKIP() << why;
  const Process etcd({.argv = {fetch_debian_package("etcd-server", cache()) / "usr/bin/etcd",
                               "--listen-peer-urls=http://127.43.0.1:12380",
                               "--listen-client-urls=http://127.43.0.1:12379",
                               "--advertise-client-urls=http://127.43.0.1:12379"},
                      .log = folder_.path() / "log",
                      .cwd = folder_.path()});
  const CommandResult result =
      testing::clew({"test", "etcd", "--existing", "--nodes=127.43.0.1:12379", "--time-limit=1",
                     "--test-count=2"},
                    folder_.path());
  EXPECT_EQ(result.exit_code, 0) << result.out << result.err;
  EXPECT_NE(result.out.find("only its responses were checked"), std::string::npos) << result.out;

  // So many keys are read in batches, which must have the run's prefix too.
  const CommandResult many =
      testing::clew({"test", "etcd", "--existing", "--nodes=127.43.0.1:12379", "--time-limit=2",
                     "--keys=3000", "--operations=counters,lists,ranges"},
                    folder_.path());
  EXPECT_EQ(many.exit_code, 0) << many.out << many.err;
  std::set<std::string> batched;
  for (const Op& op : read_history_file(folder_.path() / "store/latest/history.jsonl").ops)
    if (op.process >= first_batch_process && !op.value.is_nil() && op.value != Value(Value::List{}))
      batched.insert(op.f);
  EXPECT_EQ(batched, (std::set<std::string>{"range", "read"}));
  EXPECT_EQ(etcd.status().life, Life::running);
}

TEST_F(Existing, WhatWouldTouchItOrCannotReachItIsRefused) {
  for (const auto& [system, option, why] :
       {std::tuple{"etcd", "--nemesis=kill", "breaks nothing that it did not start"},
        {"etcd", "--node-arg=--x", "no server is started"},
        {"etcd@3.5.16", "-q", "the version that it has"},
        {"rethinkdb", "-q", "need a cluster that clew has set up"}}) {
    const CommandResult result =
        testing::clew({"test", system, "--existing", "--nodes=127.43.0.1", option}, folder_.path());
    EXPECT_EQ(result.exit_code, 254);
    EXPECT_NE(result.err.find(why), std::string::npos) << result.err;
  }
}

}  // namespace
}  // namespace clew
