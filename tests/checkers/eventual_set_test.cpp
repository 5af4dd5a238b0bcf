#include "checkers/eventual_set.h"

#include <gtest/gtest.h>

#include "harness/error.h"
#include "tests/support/calls.h"

namespace clew {
namespace {

// 1 is known at the time 2, and 2 timed out. A read begins at 10, 20 and so on.
Verdict after_reads(const std::vector<Value::List>& reads) {
  std::vector<testing::Called> calls{{0, 1, 2, "add", 1, 1}, {1, 1, 2, "add", 2, 2, Kind::info}};
  for (const Value::List& read : reads) {
    const std::int64_t time = 10 * (std::ssize(calls) - 1);
    calls.push_back({0, time, time + 1, "read", {}, read});
  }
  return eventual_set()->check(testing::history_of_calls(calls), {}, {});
}

TEST(EventualSet, AnElementIsStaleUntilTheLastReadThatLacksIt) {
  const Verdict verdict = after_reads({{}, {1}, {}, {1}});
  EXPECT_EQ(verdict.outcome, Outcome::valid);
  EXPECT_NE(verdict.reason.find("1 stale for " + format_duration(Nanos(28))), std::string::npos)
      << verdict.reason;
}

TEST(EventualSet, NamesWhatNoDelayExplains) {
  const auto anomaly = [](const std::vector<Value::List>& reads) {
    const Verdict verdict = after_reads(reads);
    return verdict.outcome == Outcome::invalid ? verdict.counterexamples.at(0).anomaly : "";
  };
  EXPECT_EQ(anomaly({{1}, {}}), "lost-element");
  EXPECT_EQ(anomaly({{1, 2}, {1}}), "lost-element");
  EXPECT_EQ(anomaly({{1, 3}}), "never-added");
  EXPECT_EQ(anomaly({{1, 1}}), "duplicate-element");
  EXPECT_EQ(anomaly({{1}, {1, 2}}), "");
}

TEST(EventualSet, DoesNotPassWithoutAReadAndKnowsNoRemoval) {
  EXPECT_EQ(after_reads({}).outcome, Outcome::unknown);
  const History removes = testing::history_of_calls({{0, 1, 2, "remove", 1, 1}});
  EXPECT_THROW(eventual_set()->check(removes, {}, {}), UsageError);
}

}  // namespace
}  // namespace clew
