// What is done for a Galera that cannot go on by itself. Its server is a script, which waits for a
// majority as the real one does: without answering anybody.

#include <gtest/gtest.h>

#include <fstream>

#include "harness/defaults.h"
#include "harness/system.h"
#include "tests/support/logged_alarms.h"
#include "tests/support/loopback_cluster.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

namespace fs = std::filesystem;
using std::chrono::seconds;

constexpr const char* waiting_server = R"sh(#!/bin/sh
for each in "$@"; do case $each in --datadir=*) store=${each#*=} ;; esac; done
case "$*" in
  *--version*) echo "mariadbd  Ver 10.11.19-MariaDB" ;;
  *--wsrep-recover*) echo "WSREP: Recovered position: c1e3:$(cat "$store/seqno")" ;;
  *) echo "$*" >"$store/words"; exec sleep 100 ;;
esac
)sh";

class HelplessGalera : public ::testing::Test {
 protected:
  void SetUp() override {
    const fs::path root = folder_.path() / "cache/galera-10.11";
    fs::create_directories(root / "usr/sbin");
    fs::create_directories(root / "usr/lib");
    std::ofstream(root / "usr/lib/libgalera_smm.so") << "unused";
    fs::create_directories(root / "empty");
    std::ofstream(root / "empty/grastate.dat") << "safe_to_bootstrap: 0\n";
    const fs::path server = root / "usr/sbin/mariadbd";
    std::ofstream(server) << waiting_server;
    fs::permissions(server, fs::perms::owner_all);
    system_->prepare(folder_.path() / "cache");
    for (const Node& node : cluster_.nodes()) system_->start(cluster_, node);
  }
  // What the server of `node` was started with, once it holds `word`.
  std::string words(const Node& node, const std::string& word) {
    const Deadline deadline = Clock::now() + seconds(20);
    std::string words;
    while (words.find(word) == std::string::npos && left(deadline) > Nanos{0})
      words = cluster_.machine(node).read("data/mysql/words", 0, 10'000);
    return words;
  }
  std::string help() {
    return dynamic_cast<HasManualRecovery&>(*system_).recover(cluster_, Clock::now() + seconds(20));
  }

  TemporaryFolder folder_;
  LoopbackCluster cluster_{3, folder_.path()};
  const std::unique_ptr<System> system_ = [] {
    const auto& entry = SystemRegistry::instance().find("system", "galera");
    return entry.make(defaults_of(entry.options));
  }();
};

TEST_F(HelplessGalera, BeginsAgainWithTheNodeThatGotFarthestWhereAllWaitForAMajority) {
  const auto nodes = cluster_.nodes();
  for (const Node& node : nodes) {
    words(node, "--wsrep-on");
    cluster_.machine(node).put("data/mysql/seqno", node.name == "n2" ? "43" : "9");
  }
  EXPECT_EQ(help(), "") << "they get time to find one by themselves";
  std::string done;
  for (int look = 0; look < 20 && done.empty(); ++look) done = help();
  EXPECT_EQ(done, "all were stopped, and n2, which had got farthest, began again");
  EXPECT_NE(words(nodes[1], ":43").find("--wsrep-new-cluster"), std::string::npos);
  EXPECT_EQ(words(nodes[0], ":9").find("--wsrep-new-cluster"), std::string::npos);
  EXPECT_EQ(cluster_.machine(nodes[1]).read("data/mysql/grastate.dat", 0, 100),
            "safe_to_bootstrap: 1\n");
}

TEST_F(HelplessGalera, StartsAServerAgainThatGaveUp) {
  const Node& node = cluster_.nodes()[0];
  cluster_.signal(node, SIGKILL);
  ASSERT_TRUE(cluster_.await(node, Life::gone, Clock::now() + seconds(20)));
  EXPECT_EQ(help(), "n1, which had given up, was started again");
  EXPECT_EQ(cluster_.status(node).life, Life::running);
}

TEST(GaleraAlarms, ANodeIsNotAccusedOfLeavingWithAFullDisk) {
  const auto& galera = SystemRegistry::instance().find("system", "galera");
  testing::LoggedAlarms health(galera.make(defaults_of(galera.options))->facts().alarms);
  health.hear("n1", "[ERROR] WSREP: Inconsistency detected: Inconsistent by consensus on c1e3:8");
  const auto full_disk = [](const std::string& node) {
    return FaultRecord{.id = "disk#1",
                       .fault = "disk",
                       .kind = "full",
                       .applied = Nanos{1},
                       .healed = Nanos{2},
                       .hit = Value::object({{"nodes", Value::List{node}}})};
  };
  EXPECT_EQ(health.verdict({}).outcome, Outcome::invalid);
  EXPECT_EQ(health.verdict({full_disk("n2")}).outcome, Outcome::invalid);
  EXPECT_EQ(health.verdict({full_disk("n1")}).outcome, Outcome::unknown);
}

}  // namespace
}  // namespace clew
