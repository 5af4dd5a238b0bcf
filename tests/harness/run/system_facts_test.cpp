#include <gtest/gtest.h>

#include "harness/capabilities/coordinator.h"
#include "harness/capabilities/log_retention.h"
#include "tests/support/sleepers.h"

namespace clew {
namespace {

struct ReleasedPlugin final : Sleepers, LogsElections, RotatesLog, LeaderHoldsNoData {
  std::string elected_words() const override { return "won "; }
  std::size_t log_segment() const override { return 4096; }
};

TEST(SystemFacts, ComeFromTheReleasedInterfacesByDefault) {
  const SystemFacts facts = ReleasedPlugin().facts();
  EXPECT_EQ(facts.elected_words, "won ");
  EXPECT_EQ(facts.log_segment, 4096U);
  EXPECT_TRUE(facts.leader_holds_no_data);
  EXPECT_FALSE(facts.drops_log_on_restart);
}

}  // namespace
}  // namespace clew
