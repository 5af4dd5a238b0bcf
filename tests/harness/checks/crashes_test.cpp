#include "harness/checks/crashes/crashes.h"

#include <gtest/gtest.h>

namespace clew {
namespace {

// By a fault on n2 from second 5 to second 10.
bool crash_is_explained(const char* fault, const char* kind, const char* node, int second) {
  using std::chrono::seconds;
  return is_explained({.time = seconds(second), .node = node, .ending = "killed by SIGSEGV"},
                      {{.fault = fault,
                        .kind = kind,
                        .applied = seconds(5),
                        .healed = seconds(10),
                        .hit = Value::object({{"nodes", Value::List{"n2"}}})}});
}

TEST(Crashes, APlainExitIsNone) {
  EXPECT_TRUE(is_crash({.ending = "killed by SIGSEGV (core dumped)"}));
  EXPECT_TRUE(is_crash({.ending = "exited with 134"}));
  EXPECT_FALSE(is_crash({.ending = "exited with 1"}));
  EXPECT_FALSE(is_crash({.ending = "killed by SIGTERM"}));
}

TEST(Crashes, APowerLossOrRemovalExplainsOneOnlyOnItsNodeAndWhileItLasts) {
  for (const auto& [fault, kind] : {std::pair{"power-loss", ""}, {"membership", "remove"}}) {
    EXPECT_TRUE(crash_is_explained(fault, kind, "n2", 7)) << fault;
    EXPECT_FALSE(crash_is_explained(fault, kind, "n1", 7)) << fault;
    EXPECT_FALSE(crash_is_explained(fault, kind, "n2", 11)) << fault;
  }
  EXPECT_FALSE(crash_is_explained("partition", "", "n2", 7));
  EXPECT_FALSE(crash_is_explained("shutdown", "", "n2", 7));
}

TEST(Crashes, CorruptedDataExplainsLaterOnesOnly) {
  EXPECT_TRUE(crash_is_explained("disk", "bit-rot", "n2", 30));
  EXPECT_FALSE(crash_is_explained("disk", "bit-rot", "n2", 4));
}

TEST(Crashes, OneLongAfterADiskErrorIsUnknown) {
  using std::chrono::seconds;
  const auto outcome = [](const char* node, int second) {
    return outcome_of({.time = seconds(second), .node = node, .ending = "killed by SIGSEGV"},
                      {{.fault = "disk",
                        .kind = "full",
                        .applied = seconds(5),
                        .healed = seconds(10),
                        .hit = Value::object({{"nodes", Value::List{"n2"}}})}});
  };
  EXPECT_EQ(outcome("n2", 11), Outcome::valid);
  EXPECT_EQ(outcome("n2", 30), Outcome::unknown);
  EXPECT_EQ(outcome("n1", 30), Outcome::invalid);
}

}  // namespace
}  // namespace clew
