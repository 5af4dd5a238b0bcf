// The rules of Raft, as the run has checked them on the messages between the nodes.

#include "harness/checks/check.h"
#include "harness/checks/raft_messages/probe.h"
#include "harness/checks/raft_messages/record.h"
#include "harness/util/text.h"

namespace clew {
namespace {

struct RaftMessagesOracle final : EvidenceOracle, Check {
  static constexpr std::string_view name = "raft-messages";
  static constexpr std::string_view summary =
      "votes, acknowledgements and commits between the nodes follow the rules of Raft";
  static constexpr int rank = 13;

  static std::optional<RaftCheck> recorded(const RunEvidence& run) {
    const auto& lines = run.records.all<RaftCheck>();
    return lines.empty() ? std::nullopt : std::optional(lines.back());
  }

  std::optional<Observation> observe(const History& /*history*/,
                                     const RunEvidence& run) const override {
    const std::optional<RaftCheck> check = recorded(run);
    if (!check || check->messages == 0) return std::nullopt;
    if (!check->violation)
      return Observation{.summary = std::to_string(check->messages) + " messages of " +
                                    check->library + " followed the rules"};
    return observation_of(finding_of(*check->violation));
  }

  void cover(const RunEvidence& run, Coverage& coverage) const override {
    const std::optional<RaftCheck> check = recorded(run);
    if (!check) return;
    if (check->messages > 0)
      coverage.situations.push_back({"checked-election",
                                     "an election and its term are checked message by message",
                                     check->elections});
    if (check->library == "hashicorp/raft")
      coverage.untested.push_back({"a Raft quorum of exactly half of the voters",
                                   "hashicorp/raft may be using a removal that it has not sent "
                                   "yet, so half counts as a majority"});
    if (!check->why_incomplete.empty())
      coverage.untested.push_back(
          {check->messages > 0 ? "later Raft messages" : "Raft messages", check->why_incomplete});
    else if (check->messages == 0)
      coverage.untested.push_back(
          {"the messages between the nodes",
           "clew decodes only those of etcd's transport and hashicorp/raft, without TLS"});
  }

  std::string_view headline(const Verdict& /*invalid*/) const override {
    return "A SERVER BROKE A RULE OF RAFT";
  }
  bool fails_if_writes_are_lost() const override { return true; }
  const char* claim() const override { return claim_name::health; }
  const char* refuted_claim(const RuledFinding& finding) const override {
    if (contains({"double-vote", "two-leaders", "election-without-majority", "term-regression"},
                 finding.anomaly))
      return claim_name::one_leader;
    if (contains({"log-mismatch", "commit-beyond-ack"}, finding.anomaly))
      return claim_name::convergence;
    return claim_name::durability;  // The other rules keep a committed entry from being lost.
  }
  std::optional<CheckOption> option() const override {
    return {
        {"check the messages that etcd-io/raft or hashicorp/raft sends between the nodes against "
         "the rules of Raft. auto does so in steered runs, such as the default one, if the system "
         "promises durability",
         "the messages between the nodes"}};
  }
  std::unique_ptr<Probe> probe(LiveRun& run) const override {
    return RaftMessageCheck::can_watch(run.setting.cluster)
               ? std::make_unique<RaftMessageCheck>(run)
               : nullptr;
  }
};

const Register<Oracle, RaftMessagesOracle> raft_messages_oracle_registered;

}  // namespace
}  // namespace clew
