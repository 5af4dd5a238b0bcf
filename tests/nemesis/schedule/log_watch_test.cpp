#include "nemesis/executor/log_watch.h"

#include <gtest/gtest.h>

#include <atomic>
#include <csignal>
#include <fstream>

#include "tests/support/loopback_cluster.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

TEST(LogWatch, PassesOnAllLinesOfAProcessBeforeTheNextOneStarts) {
  const TemporaryFolder folder;
  LoopbackCluster cluster(1, folder.path());
  const Node& node = cluster.nodes().front();
  const Command sleeper{{"/bin/sleep", "1000"}, {}};
  cluster.start(node, sleeper);
  std::atomic<int> lines = 0;
  const LogWatch watch(
      cluster, [&](const auto& /*node*/, const auto& /*line*/) { ++lines; }, false);
  cluster.signal(node, SIGKILL);
  ASSERT_TRUE(cluster.await(node, Life::gone, Clock::now() + std::chrono::seconds(20)));
  constexpr int written = 200;  // More than one read takes.
  {
    std::ofstream log(cluster.log_file(node), std::ios::app);
    for (int i = 0; i < written; ++i) log << std::string(1000, 'x') << '\n';
  }
  cluster.start(node, sleeper);
  EXPECT_GE(lines, written);
}

}  // namespace
}  // namespace clew
