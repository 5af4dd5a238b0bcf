// What is done on a node, on a machine that is a folder and some processes of ours.

#include "harness/node/local_machine.h"

#include <gtest/gtest.h>

#include <csignal>

#include "harness/error.h"
#include "tests/support/loopback_cluster.h"
#include "tests/support/sleepers.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

Deadline soon() { return Clock::now() + std::chrono::seconds(10); }

// A store that keeps a file open, and a proxy that needs it.
class TwoServices final : public Sleepers {
 public:
  std::vector<Service> services(Cluster& cluster, const Node& node) override {
    const Command sleeper{.argv = {"/bin/sleep", "1000"}};
    return {{.name = "store",
             .command = {.argv = {"/bin/sh", "-c", "cat store.conf; exec sleep 1000"}},
             .files = {{.path = "store.conf", .text = "port 1\n"},
                       {.path = "learned.conf", .text = "epoch 0\n", .once = true}},
             .ready = [&machine = cluster.machine(
                           node)] { return machine.size_of(Machine::log_of("store")) > 0; }},
            {.name = "proxy", .command = sleeper}};
  }
};

class Machines : public ::testing::Test {
 protected:
  Life life(const std::string& place) {
    Node node = cluster_.node(place.substr(0, 2));
    if (place.size() > 3) node.service = place.substr(3);
    return cluster_.status(node).life;
  }

  TemporaryFolder folder_;
  LoopbackCluster cluster_{2, folder_.path()};
  TwoServices system_;
  Node n1_ = cluster_.node("n1");
  Machine& machine_ = cluster_.machine(n1_);
};

TEST_F(Machines, ANodeRunsItsServicesInTheirOrderEachWithItsLogAndFiles) {
  system_.start(cluster_, n1_);
  EXPECT_EQ(machine_.services(), (std::vector<std::string>{"store", "proxy"}));
  EXPECT_EQ(life("n1/store"), Life::running);
  EXPECT_EQ(life("n1/proxy"), Life::running);
  EXPECT_EQ(machine_.read("store.log", 0, 100), "port 1\n");
  EXPECT_EQ(life("n2"), Life::absent);
}

TEST_F(Machines, OneServiceIsKilledAndStartedAgainWhileTheOtherGoesOn) {
  system_.start(cluster_, n1_);
  Node proxy = n1_;
  proxy.service = "proxy";
  const pid_t store = machine_.status("store").pid;
  cluster_.signal(proxy, SIGKILL);
  ASSERT_TRUE(cluster_.await(proxy, Life::gone, soon()));
  EXPECT_EQ(life("n1/store"), Life::running);
  EXPECT_EQ(life("n1"), Life::gone) << "a node is as well as the worst of its services";
  system_.start(cluster_, n1_);
  EXPECT_EQ(life("n1"), Life::running);
  EXPECT_EQ(machine_.status("store").pid, store);
}

TEST_F(Machines, WhatIsDoneToANodeIsDoneToAllOfItsServices) {
  system_.start(cluster_, n1_);
  cluster_.signal(n1_, SIGSTOP);
  EXPECT_TRUE(cluster_.await(n1_, Life::stopped, soon()));
  EXPECT_EQ(life("n1/store"), Life::stopped);
  EXPECT_EQ(life("n1/proxy"), Life::stopped);
  cluster_.signal(n1_, SIGCONT);
  EXPECT_TRUE(cluster_.await(n1_, Life::running, soon()));
}

TEST_F(Machines, AFileThatItsServerChangesIsWrittenOnlyOnce) {
  system_.start(cluster_, n1_);
  machine_.put("learned.conf", "epoch 7\n");
  machine_.put("store.conf", "port 2\n");
  cluster_.signal(n1_, SIGKILL);
  ASSERT_TRUE(cluster_.await(n1_, Life::gone, soon()));
  system_.start(cluster_, n1_);
  EXPECT_EQ(machine_.read("learned.conf", 0, 100), "epoch 7\n");
  EXPECT_EQ(machine_.read("store.conf", 0, 100), "port 1\n");
}

TEST_F(Machines, FilesAreReadFromAnyPlaceAndWipingLeavesNoData) {
  machine_.put("data/a/b", "0123456789");
  EXPECT_EQ(machine_.size_of("data/a/b"), 10U);
  EXPECT_EQ(machine_.read("data/a/b", 7, 100), "789");
  EXPECT_EQ(machine_.read("data/a/b", 2, 3), "234");
  EXPECT_EQ(machine_.read("data/a/b", 10, 3), "");
  EXPECT_EQ(machine_.read("data/none", 0, 3), "");
  machine_.fetch("data", folder_.path() / "kept");
  machine_.wipe();
  EXPECT_EQ(machine_.size_of("data/a/b"), 0U);
  EXPECT_TRUE(std::filesystem::exists(folder_.path() / "kept/a/b"));
  system_.start(cluster_, n1_);
  EXPECT_THROW(machine_.wipe(), HarnessError);
}

// PostgreSQL asks this of the id in its lock file.
TEST(LocalMachineRestart, TheIdOfTheOldProcessIsFreeBeforeTheNewOneStarts) {
  const TemporaryFolder node;
  std::vector<pid_t> ids;
  const auto spawn = [&](const SpawnOptions& options) {
    for (const pid_t old : ids) EXPECT_EQ(::kill(old, 0), -1);
    auto process = std::make_shared<const Process>(options);
    ids.push_back(process->pid());
    return process;
  };
  LocalMachine machine({.folder = node.path(), .spawn = spawn});
  for (int start = 0; start < 2; ++start) {
    machine.start("", {.argv = {"/bin/true"}});
    ASSERT_TRUE(machine.await("", Life::gone, Clock::now() + std::chrono::seconds(30)));
  }
  EXPECT_EQ(ids.size(), 2U);
}

TEST(LocalMachineRestart, CanBeRepeatedAfterItHasFailed) {
  const TemporaryFolder node;
  LocalMachine machine({.folder = node.path()});
  machine.start("", {.argv = {"/bin/true"}});
  ASSERT_TRUE(machine.await("", Life::gone, Clock::now() + std::chrono::seconds(30)));
  EXPECT_THROW(machine.start("", {.argv = {node.path() / "missing"}}), EnvironmentError);
  EXPECT_NE(machine.status("").life, Life::running);
  machine.start("", {.argv = {"/bin/sleep", "1000"}});
  EXPECT_EQ(machine.status("").life, Life::running);
}

}  // namespace
}  // namespace clew
