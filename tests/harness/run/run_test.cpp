// Whole runs as library calls: a store without a leader, two services a node, and a cluster that
// can do less than the lab.

#include "harness/run/run.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "harness/defaults.h"
#include "harness/error.h"
#include "harness/history.h"
#include "harness/io/history_file.h"
#include "harness/lab/lab.h"
#include "nemesis/rounds/fit_steps.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/schedule.h"
#include "tests/harness/lab/inside.h"
#include "tests/support/loopback_cluster.h"
#include "tests/support/sleepers.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

using std::chrono::seconds;

template <class Interface>
std::unique_ptr<Interface> make(const std::string& name,
                                std::vector<std::pair<std::string, std::string>> given = {}) {
  const auto& entry = Registry<Interface>::instance().find("plug-in", name);
  Options options = defaults_of(entry.options);
  for (const auto& [option, value] : given) options.set(option, {value});
  return entry.make(options);
}

RunSpec plan_of(const std::string& nemesis, Nanos time_limit) {
  const std::vector<FaultSpec> specs = parse_nemesis(nemesis);
  RunSpec plan{.seed = 7,
               .concurrency = 6,
               .rate = 60,
               .time_limit = time_limit,
               .schedule = draw_schedule(specs, 7, time_limit, seconds(4))};
  aim_at_no_leader(plan.schedule, specs);
  return plan;
}

// A run of the store without a leader that must be fine; what it recorded.
Recorded run_quorum_store(Cluster& cluster, const std::filesystem::path& folder,
                          const std::string& nemesis) {
  const auto system = make<System>("quorum-store");
  const auto workload = make<Workload>("register", {{"mix", "1:1:0"}});
  Observer nobody;
  RunSpec plan = plan_of(nemesis, seconds(12));
  rounds::fit_steps(plan.schedule, {.unmet_needs = unmet_needs(cluster)});
  Recorded recorded = run(plan, cluster, *system, *workload, folder, nobody, {});
  const History history(read_history_file(folder / "history.jsonl").ops);
  std::size_t ok = 0;
  for (const Op& op : history.ops()) ok += op.process >= 0 && op.kind == Kind::ok;
  EXPECT_GT(ok, 50U);
  for (const auto& checker : workload->checkers()) {
    const Verdict verdict = checker->check(history, {}, {});
    EXPECT_EQ(verdict.outcome, Outcome::valid) << verdict.checker << ": " << verdict.reason;
  }
  return recorded;
}

bool was_verified(const Recorded& recorded, const std::string& fault) {
  return std::any_of(recorded.faults.begin(), recorded.faults.end(),
                     [&](const FaultRecord& each) { return each.fault == fault && each.verified; });
}

TEST(Run, AStoreWithTwoServicesANodeAndNoLeaderHoldsUnderPartitionsKillsAndPauses) {
  CLEW_NEEDS_SANDBOX();
  const Scratch scratch;
  in_the_sandbox([&] {
    Lab lab(3, scratch.path());
    const Recorded recorded = run_quorum_store(lab, scratch.path(), "partition,kill,pause");
    for (const char* fault : {"partition", "kill", "pause"})
      EXPECT_TRUE(was_verified(recorded, fault)) << fault;
    EXPECT_TRUE(recorded.leaders.empty());
  });
}

TEST(Run, AClusterWhoseLinksCannotBeCutIsTestedWithWhatItCanDo) {
  const TemporaryFolder folder;
  LoopbackCluster cluster(3, folder.path());
  const Recorded recorded = run_quorum_store(cluster, folder.path(), "kill,pause");
  EXPECT_TRUE(was_verified(recorded, "kill"));
  EXPECT_TRUE(was_verified(recorded, "pause"));
}

TEST(Run, AFaultCanHitOneServiceOfANode) {
  const TemporaryFolder folder;
  LoopbackCluster cluster(3, folder.path());
  const Recorded recorded = run_quorum_store(cluster, folder.path(), "kill:n1/proxy");
  ASSERT_FALSE(recorded.faults.empty());
  const FaultRecord& kill = recorded.faults.front();
  EXPECT_EQ(to_json(kill.hit), R"({"nodes":["n1/proxy"]})");
  EXPECT_EQ(kill.evidence.find("n1/proxy: process "), 0U) << kill.evidence;
  EXPECT_EQ(kill.evidence.find("store"), std::string::npos) << kill.evidence;
  EXPECT_TRUE(kill.verified_healed) << kill.heal_evidence;
}

TEST(Run, AFaultThatTheClusterCannotDoIsRefusedBeforeAnythingStarts) {
  const TemporaryFolder folder;
  LoopbackCluster cluster(3, folder.path());
  const auto system = make<System>("quorum-store");
  const auto workload = make<Workload>("register", {{"mix", "1:1:0"}});
  Observer nobody;
  for (const auto& [nemesis, why] :
       {std::pair{"partition", "this cluster cannot cut links"},
        std::pair{"kill:leader", "it has no leader"},
        std::pair{"membership:remove", "its members cannot be changed"}}) {
    try {
      run(plan_of(nemesis, seconds(12)), cluster, *system, *workload, folder.path(), nobody, {});
      ADD_FAILURE() << nemesis << " was accepted";
    } catch (const EnvironmentError& e) {
      EXPECT_NE(std::string(e.what()).find(why), std::string::npos) << e.what();
    }
    EXPECT_EQ(cluster.status(cluster.node("n1")).life, Life::absent);
  }
}

TEST(Run, AnInterruptedRunDoesNotWaitForTheClusterToRecover) {
  struct Interrupting final : Sleepers {
    void await_ready(Cluster& /*cluster*/, Deadline /*deadline*/) override {
      ++waits;
      stop.request_stop();
    }
    int waits = 0;
    std::stop_source stop;
  } system;
  const TemporaryFolder folder;
  LoopbackCluster cluster(1, folder.path());
  Observer nobody;
  run(plan_of("none", seconds(12)), cluster, system, *make<Workload>("register"), folder.path(),
      nobody, system.stop.get_token());
  EXPECT_EQ(system.waits, 1);
}

}  // namespace
}  // namespace clew
