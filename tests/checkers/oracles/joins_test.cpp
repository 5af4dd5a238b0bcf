#include <gtest/gtest.h>

#include <fstream>

#include "tests/support/directory_history.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

// A learner was added at 10 s, and its promotion has failed from 60 s on.
class Joins : public ::testing::Test {
 protected:
  Joins() {
    FaultRecord& change = run_.faults.emplace_back(
        FaultRecord{.id = "round#1/new", .fault = "membership", .kind = "learner"});
    change.applied = std::chrono::seconds(10);
    change.healing = std::chrono::seconds(60);
    change.error = "could not be healed: n2 was not promoted";
  }

  std::string with_last_read_at(int second) const {
    testing::DirectoryHistory history;
    history.add(0, 1000 * second, "range", "null", "[]");
    return history.checked_by("joins", run_);
  }

  RunEvidence run_{.nodes = {"n1", "n2", "n3"}};
};

TEST_F(Joins, AServingClusterMustTakeANewVoter) {
  EXPECT_EQ(with_last_read_at(91), "no-join");
  EXPECT_EQ(with_last_read_at(59), "unknown") << "the cluster may be dead";
  run_.faults[0].healed = std::chrono::seconds(85);
  EXPECT_EQ(with_last_read_at(91), "no verdict");
}

TEST_F(Joins, NotIfAnotherFaultCameBetween) {
  run_.faults.push_back({.id = "kill#1", .fault = "kill", .applied = Nanos(1), .healed = Nanos(2)});
  EXPECT_EQ(with_last_read_at(91), "no-join");
  run_.faults[1].healed = std::chrono::seconds(11);
  EXPECT_EQ(with_last_read_at(91), "unknown");
  run_.faults[0].id = "membership#1";
  EXPECT_EQ(with_last_read_at(91), "no verdict") << "it is no scenario";
}

TEST_F(Joins, NotIfAnotherChangeOfItsRoundGotStuck) {
  FaultRecord other = run_.faults[0];
  other.id += "-2";
  other.applied = never;
  other.hit = Value::object({{"nodes", Value::List{"n3"}}});
  run_.faults.push_back(other);
  EXPECT_EQ(with_last_read_at(91), "unknown");
}

TEST_F(Joins, ADescribedSystemIsBlamedOnlyIfItsRequestsHaveWorked) {
  run_.is_toml_system = true;
  EXPECT_EQ(with_last_read_at(91), "unknown");
  run_.faults.push_back({.fault = "membership", .kind = "learner", .verified_healed = true});
  EXPECT_EQ(with_last_read_at(91), "no-join");
}

TEST_F(Joins, ALeaderThatTakesWritesMustRespondToAChange) {
  using std::chrono::seconds;
  run_.verbs = {{.name = "put", .changes = true}};
  FaultRecord repeat{.fault = "membership", .kind = "repeat", .applied = seconds(10)};
  repeat.healing = repeat.healed = seconds(46);
  const auto with_writes_until = [&](int last) {
    testing::DirectoryHistory history;
    for (int second = 1; second <= last; ++second)
      history.add(0, 1000 * second, "put", R"(["a", 1])", R"(["a", 1])");
    return history.checked_by("joins", run_);
  };
  run_.faults = {repeat};
  EXPECT_EQ(with_writes_until(50), "no verdict");
  run_.faults[0].heal_code = "change-unanswered";
  EXPECT_EQ(with_writes_until(50), "change-unanswered");
  EXPECT_EQ(with_writes_until(25), "no verdict") << "the cluster may have had no leader";
  run_.faults.push_back({.fault = "kill", .applied = seconds(20), .healed = seconds(21)});
  EXPECT_EQ(with_writes_until(50), "no verdict");
}

}  // namespace
}  // namespace clew
