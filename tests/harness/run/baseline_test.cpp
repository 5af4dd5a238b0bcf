#include "harness/run/baseline.h"

#include <gtest/gtest.h>

#include <atomic>
#include <functional>
#include <thread>

#include "harness/run/baseline_requests.h"
#include "harness/run/concessions.h"
#include "tests/support/loopback_cluster.h"
#include "tests/support/sleepers.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

class StartingStore final : public Sleepers {
 public:
  // The error of a request; "" if it succeeds.
  std::function<std::string(const std::string& node, const Op& op)> error_of =
      [](const std::string&, const Op&) { return ""; };
  std::atomic<int> clients_that_start{1000};
  std::size_t silent_nodes = 0;

  std::vector<std::string> speaks() const override { return {"read", "write"}; }
  SystemFacts facts() const override {
    return {.log_patterns = {.snapshot_installed = "sync done", .snapshot_transfer = "sync begins"},
            .witnesses = silent_nodes};
  }
  std::unique_ptr<Client> connect(Cluster& /*cluster*/, const Node& node) override {
    if (clients_that_start-- <= 0) throw EnvironmentError("out of memory");
    return std::make_unique<Connection>(*this, node.name);
  }

 private:
  class Connection final : public Client {
   public:
    Connection(StartingStore& store, std::string node) : store_(store), node_(std::move(node)) {}
    Completion invoke(const Op& op, Deadline /*deadline*/) override {
      const std::string error = store_.error_of(node_, op);
      return error.empty() ? Completion::ok({}) : Completion::fail(error);
    }

   private:
    StartingStore& store_;
    std::string node_;
  };
};

class Baseline : public ::testing::Test {
 protected:
  Baseline() { store_.start_all(cluster_); }

  ::testing::AssertionResult fails_with(const std::string& cause) {
    const std::string error = wait(std::chrono::milliseconds(500));
    return ::testing::AssertionResult(error.find(cause) != std::string::npos) << error;
  }
  std::string wait(Nanos patience = std::chrono::seconds(60)) try {
    await_baseline({.cluster = cluster_,
                    .system = store_,
                    .operations = {"read", "write"},
                    .concurrency = 6,
                    .patience = patience,
                    .wait_for_second_node = std::chrono::milliseconds(50)},
                   {});
    return {};
  } catch (const EnvironmentError& e) { return e.what(); }

  TemporaryFolder folder_;
  LoopbackCluster cluster_{3, folder_.path()};
  StartingStore store_;
};

TEST_F(Baseline, EveryClientMustStart) {
  store_.clients_that_start = 5;
  EXPECT_TRUE(fails_with("does not start: out of memory"));
}

TEST_F(Baseline, AWriteMustSucceed) {
  std::atomic<int> refusals = 1'000'000;
  store_.error_of = [&](const std::string&, const Op& op) {
    return op.f == "write" && refusals-- > 0 ? "read-only" : "";
  };
  EXPECT_TRUE(fails_with("no write succeeds; n1: read-only"));
  refusals = 10;
  EXPECT_EQ(wait(), "");
  EXPECT_LT(refusals, 0);
}

TEST_F(Baseline, RequestsThatAbortEachOtherTakeTurns) {
  std::atomic<int> begun = 0, ended = 0;
  store_.error_of = [&](const std::string&, const Op&) {
    const int earlier = ended;
    ++begun;
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
    ++ended;
    return begun == earlier + 1 ? "" : "preempted";
  };
  EXPECT_EQ(wait(), "");
}

TEST_F(Baseline, EveryNodeButAWitnessMustServe) {
  store_.error_of = [](const std::string& node, const Op&) {
    return node == "n3" ? "syncing" : "";
  };
  EXPECT_TRUE(fails_with("n3 serves no request: syncing"));
  store_.silent_nodes = 1;
  EXPECT_EQ(wait(), "");
}

TEST_F(Baseline, InSomeSystemsOnlyTheLeaderServes) {
  store_.error_of = [](const std::string& node, const Op&) {
    return node == "n2" ? "" : "follower";
  };
  EXPECT_EQ(wait(), "");
}

TEST_F(Baseline, EveryFollowerMustKnowTheLeaderIfOneDoes) {
  store_.claim("n1", "n1", 1);
  store_.claim("n2", "", 1);
  EXPECT_TRUE(fails_with("n3 does not report who leads"));
  store_.claim("n3", "", 1);
  EXPECT_EQ(wait(), "");
  store_.claim("n2", "n1", 1);
  EXPECT_TRUE(fails_with("n3 knows no leader"));
}

TEST_F(Baseline, ANodeThatServesWithoutAReplicaNeedsNoLeader) {
  store_.claim("n1", "n1", 1);
  store_.claim("n2", "n1", 1);
  store_.claim("n3", "", 0);
  EXPECT_EQ(wait(), "");
  store_.error_of = [](const std::string& node, const Op&) {
    return node == "n1" ? "" : "follower";
  };
  EXPECT_TRUE(fails_with("n3 knows no leader"));
}

TEST_F(Baseline, ANodeMustFinishItsInitialSync) {
  Machine& machine = cluster_.machine(cluster_.node("n2"));
  machine.put(Machine::log_of(""), "sync begins\nsync begins\n");
  EXPECT_TRUE(fails_with("n2 still receives a snapshot"));
  machine.put(Machine::log_of(""), "sync begins\nsync begins\nsync done\n");
  EXPECT_EQ(wait(), "");
}

TEST(BaselineRequestsTest, TheWriteIsTheWorkloadsOwn) {
  const BaselineRequests queue({"dequeue", "enqueue"}, {"read", "write", "enqueue", "dequeue"});
  EXPECT_EQ(queue.write(1).at(0).f, "enqueue");
  EXPECT_EQ(queue.read(1).f, "dequeue");
  const BaselineRequests lists({"list-append"}, {"list-append"});
  EXPECT_EQ(to_json(lists.write(1).at(0).value), R"([["append",2000000001,1]])");
  const BaselineRequests locks({"acquire", "release"}, {"acquire", "release"});
  EXPECT_EQ(locks.write(1).at(1).f, "release");
}

TEST(Concessions, FlushesAndEarlyKeepalivesAreListedWhereTheyMatter) {
  const std::vector<FaultRecord> outage{{.fault = "power-loss", .applied = Nanos(1)}};
  EXPECT_TRUE(concession_gaps({}, {{.fault = "kill", .applied = Nanos(1)}}, false).empty());
  EXPECT_EQ(concession_gaps({}, outage, false).size(), 2U);
  EXPECT_EQ(concession_gaps({}, outage, true).size(), 3U);
}

}  // namespace
}  // namespace clew
