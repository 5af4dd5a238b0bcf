#include "harness/checks/replicas/equal_members.h"

#include <gtest/gtest.h>

#include "tests/support/ruled.h"

namespace clew {
namespace {

using std::chrono::seconds;

// "n1=a" told that it holds a after revision `at`.
SeenState seen(int second, const std::string& what, std::int64_t at, bool settled = false) {
  return {.time = seconds(second),
          .node = what.substr(0, 2),
          .settled = settled,
          .state = {.revision = at, .digest = what.substr(3)}};
}

TEST(EqualMembers, MembersThatHoldTheSameAtEachRevisionAreFine) {
  const auto verdict =
      judge_members({seen(3, "n1=a", 10), seen(3, "n2=a", 10), seen(6, "n1=b", 20),
                     seen(6, "n2=b", 20), seen(9, "n1=c", 30, true), seen(9, "n2=c", 30, true)},
                    {});
  ASSERT_TRUE(verdict);
  EXPECT_EQ(verdict->outcome, Outcome::valid);
  EXPECT_EQ(verdict->reason, "2 members held the same at 3 moments");
}

TEST(EqualMembers, OneThatHoldsSomethingElseAtOneRevisionIsNamed) {
  const auto verdict =
      judge_members({seen(3, "n1=a", 10), seen(3, "n2=a", 10), seen(3, "n3=a", 10),
                     seen(6, "n1=b", 20), seen(6, "n2=b", 20), seen(6, "n3=x", 20),
                     seen(7, "n1=b", 20), seen(7, "n2=b", 20), seen(7, "n3=x", 20)},
                    {});
  ASSERT_TRUE(verdict);
  EXPECT_EQ(verdict->outcome, Outcome::invalid);
  EXPECT_EQ(verdict->anomaly, "members-differ");
  EXPECT_EQ(verdict->reason,
            "Members differ: after the same write, revision 20, the data of n1 and n2 has the hash "
            "b, that of n3 x; seen after 6 s; all agreed after 3 s");
}

TEST(EqualMembers, AWaiverOfOneGroupHidesNoOther) {
  const auto verdict_with = [](std::size_t differing_groups) {
    RunEvidence run;
    for (std::size_t group = 1; group <= differing_groups; ++group)
      for (const char* what : {"n1=a", "n2=b"})
        run.members.emplace_back(seen(9, what, 30, true)).group = std::to_string(group);
    run.waivers.issues = {{.fingerprint = "*@1"}};
    return checked(*oracle_named("members"), {}, run);
  };
  ASSERT_EQ(verdict_with(2).findings.size(), 2U);
  EXPECT_EQ(verdict_with(2).findings.front().group, "2") << "what is waived comes last";
  EXPECT_TRUE(verdict_with(2).cause.empty());
  EXPECT_FALSE(verdict_with(most_differing_groups).cause.empty());
}

TEST(EqualMembers, ASingleAnswerProvesNothingUntilAllIsQuiet) {
  const std::vector<SeenState> corrected{seen(3, "n1=a", 10), seen(3, "n2=x", 10),
                                         seen(4, "n1=a", 10), seen(4, "n2=a", 10)};
  EXPECT_EQ(judge_members(corrected, {})->outcome, Outcome::valid);
  EXPECT_EQ(judge_members({seen(3, "n1=a", 10), seen(3, "n2=x", 10)}, {})->outcome, Outcome::valid);
  EXPECT_EQ(judge_members({seen(3, "n1=a", 10, true), seen(3, "n2=x", 10, true)}, {})->outcome,
            Outcome::invalid);
}

TEST(EqualMembers, WhoStandsElsewhereThoughAllCaughtUpHasMissedOrDoubledAChange) {
  const auto verdict = judge_members(
      {seen(9, "n1=a", 30, true), seen(9, "n2=a", 30, true), seen(9, "n3=b", 29, true)}, {});
  ASSERT_TRUE(verdict);
  EXPECT_EQ(verdict->outcome, Outcome::invalid);
  EXPECT_NE(verdict->reason.find("different revisions: n3 at 29, n1 and n2 at 30"),
            std::string::npos)
      << verdict->reason;
  EXPECT_EQ(
      judge_members({seen(3, "n1=a", 30), seen(3, "n2=a", 30), seen(3, "n3=b", 29)}, {})->outcome,
      Outcome::valid)
      << "while the load runs, one is behind";
}

TEST(EqualMembers, ARemovalThatSeemedToFailExcusesOnlyItsNode) {
  const std::vector states{seen(9, "n1=a", 30, true), seen(9, "n2=a", 30, true),
                           seen(9, "n3=b", 29, true)};
  const auto after_removal = [&](const char* node, const char* error) {
    const FaultRecord removal{.id = "m",
                              .fault = "membership",
                              .kind = "remove",
                              .due = seconds(1),
                              .hit = Value::object({{"nodes", Value::List{node}}}),
                              .error = error};
    return judge_members(states, {removal})->outcome;
  };
  EXPECT_EQ(after_removal("n3", "could not be applied"), Outcome::valid);
  EXPECT_EQ(after_removal("n2", "could not be applied"), Outcome::invalid);
  EXPECT_EQ(after_removal("n3", ""), Outcome::invalid);
}

TEST(EqualMembers, StatesThatBeginAtDifferentRevisionsAreNotCompared) {
  SeenState compacted = seen(9, "n2=x", 30, true);
  compacted.state.compacted = 20;
  EXPECT_FALSE(judge_members({seen(9, "n1=a", 30, true), compacted}, {}));
  const auto verdict =
      judge_members({seen(9, "n1=a", 30, true), compacted, seen(9, "n3=a", 30, true)}, {});
  ASSERT_TRUE(verdict);
  EXPECT_EQ(verdict->outcome, Outcome::valid);
  EXPECT_NE(verdict->reason.find("had different compaction revisions"), std::string::npos);
}

TEST(EqualMembers, WhoCouldNotBeAskedIsNamed) {
  SeenState silent{.time = seconds(9), .node = "n3", .settled = true};
  silent.state.error = "connection refused";
  const auto verdict =
      judge_members({seen(9, "n1=a", 30, true), seen(9, "n2=a", 30, true), silent}, {});
  ASSERT_TRUE(verdict);
  EXPECT_EQ(verdict->outcome, Outcome::valid);
  EXPECT_EQ(verdict->reason,
            "2 members held the same at 1 moment; n3 was not compared at the end: connection "
            "refused");
  EXPECT_FALSE(judge_members({silent}, {})) << "nothing was compared";
}

TEST(EqualMembers, DataThatWasRuinedOnPurposeAccusesNobodyAndIsNoPass) {
  const FaultRecord damage{.id = "damage#1",
                           .fault = "damage",
                           .applied = Nanos{1},
                           .healed = Nanos{2},
                           .hit = Value::object({{"nodes", Value::List{"n2"}}})};
  const auto verdict =
      judge_members({seen(3, "n1=a", 10, true), seen(3, "n2=x", 10, true)}, {damage});
  ASSERT_TRUE(verdict);
  EXPECT_EQ(verdict->outcome, Outcome::unknown);
  EXPECT_TRUE(verdict->cause.starts_with("damage#1 had corrupted data of n2: "));
}

}  // namespace
}  // namespace clew
