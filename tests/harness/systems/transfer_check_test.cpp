#include <gtest/gtest.h>

#include "checkers/oracles/oracle.h"
#include "harness/capabilities/leadership_transfer.h"
#include "harness/checks/transfers/probe.h"
#include "tests/support/loopback_cluster.h"
#include "tests/support/sleepers.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

// Plays its script in a loop. '+': the transfer works; '-': it is accepted and ignored; '?': it
// works, and the response is lost; '!': the old leader does not step down.
class ScriptedTransfers final : public Sleepers, public TransfersLeadership {
 public:
  explicit ScriptedTransfers(std::string script) : script_(std::move(script)) {}

  void elect(Cluster& cluster, const std::string& leader) {
    for (const Node& node : cluster.nodes()) claim(node.name, leader, 1);
  }
  std::string transfer_leadership(Cluster& cluster, const std::string& /*group*/,
                                  const Node& leader, const Node& to,
                                  Deadline /*deadline*/) override {
    EXPECT_NE(leader.id, to.id);
    const char step = script_[requests_++ % script_.size()];
    if (step != '-') elect(cluster, to.name);
    if (step == '!') claim(leader.name, leader.name, 1);
    return step == '?' ? "timeout" : "";
  }

 private:
  std::string script_;
  std::size_t requests_ = 0;
};

Verdict verdict_of_transfers(const std::string& script) {
  const TemporaryFolder folder;
  LoopbackCluster cluster(3, folder.path());
  ScriptedTransfers system(script);
  system.start_all(cluster);
  system.elect(cluster, "n1");
  RunEvidence run;
  run.records.set(
      try_transfers({cluster, system}, std::chrono::milliseconds(50), [] { return Nanos{}; }, {}));
  return oracle_named("transfers")->check({}, run).value_or(Verdict());
}

TEST(TransferCheck, AcceptsALostRaceAndALostResponse) {
  const Verdict verdict = verdict_of_transfers("-+?+++++++++");
  EXPECT_EQ(verdict.outcome, Outcome::valid);
  EXPECT_TRUE(verdict.reason.starts_with("1 of 12 ")) << verdict.reason;
}

TEST(TransferCheck, FindsTransfersThatWorkOnlyByChance) {
  const Verdict verdict = verdict_of_transfers("-+");
  EXPECT_EQ(verdict.outcome, Outcome::invalid);
  EXPECT_TRUE(verdict.reason.starts_with("9 of 17 ")) << verdict.reason;
  EXPECT_NE(verdict.reason.find("from n1 to n2: n2 did not lead"), std::string::npos);
}

TEST(TransferCheck, IsUnknownIfAQuarterOfThemFail) {
  EXPECT_EQ(verdict_of_transfers("+++-").outcome, Outcome::unknown);
}

TEST(TransferCheck, IsUnknownIfOneLeavesTwoLeaders) {
  const Verdict verdict = verdict_of_transfers("++!");
  EXPECT_EQ(verdict.outcome, Outcome::unknown);
  EXPECT_NE(verdict.reason.find("agreed on no leader"), std::string::npos) << verdict.reason;
}

}  // namespace
}  // namespace clew
