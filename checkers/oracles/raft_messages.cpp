// The rules of Raft, as the run has checked them on the messages between the nodes.

#include "checkers/oracles/scanning_oracle.h"
#include "harness/store/raft_check_file.h"

namespace clew {
namespace {

struct RaftMessagesOracle final : EvidenceOracle {
  static constexpr std::string_view name = raft_messages_checker;
  static constexpr std::string_view summary =
      "votes, acknowledgements and commits between the nodes follow the rules of Raft";
  static constexpr int rank = 13;

  static std::optional<RaftCheck> recorded(const RunEvidence& run) {
    return run.folder.empty() ? std::nullopt : read_raft_check(run.folder);
  }

  std::optional<Verdict> check(const History& /*history*/, const RunEvidence& run) const override {
    const std::optional<RaftCheck> check = recorded(run);
    if (!check || check->messages == 0) return std::nullopt;
    if (!check->violation)
      return Verdict{.reason = std::to_string(check->messages) + " messages of " + check->library +
                               " followed the rules"};
    const RaftViolation& it = *check->violation;
    return Verdict{
        .outcome = Outcome::invalid,
        .reason = "At " + format_duration(it.time) + ", " + it.text,
        .anomaly = it.anomaly,
        .onset = Onset{.last_good = it.earlier, .first_symptom = it.time, .node = it.node}};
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
};

const Register<Oracle, RaftMessagesOracle> raft_messages_oracle_registered;

}  // namespace
}  // namespace clew
