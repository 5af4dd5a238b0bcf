#include <gtest/gtest.h>

#include "harness/client.h"
#include "tests/support/directory_history.h"

namespace clew {
namespace {

std::string after_old_read(testing::DirectoryHistory history, int from, const char* revision) {
  history.add(from, 50, "range-at", revision, "[]");
  return history.checked_by("compacted-reads");
}

TEST(CompactedReads, OnlyAReadBelowAndAfterACompactionIsAViolation) {
  testing::DirectoryHistory history;
  Op& compaction = history.add(10, 20, "compact", R"({"revision": 9})", "null");
  EXPECT_EQ(after_old_read(history, 30, "8"), "lost-compaction");
  EXPECT_EQ(after_old_read(history, 30, "9"), "valid");
  EXPECT_EQ(after_old_read(history, 15, "8"), "valid");
  compaction.kind = Kind::info;
  EXPECT_EQ(after_old_read(history, 30, "8"), "no verdict");
}

TEST(CompactedReads, ARefusedReadShowsACompactionToo) {
  testing::DirectoryHistory history;
  Op& refused = history.add(10, 20, "range-at", "8", "8");
  refused.kind = Kind::fail;
  refused.error = history_forgotten;
  EXPECT_EQ(after_old_read(history, 30, "8"), "lost-compaction");
  EXPECT_EQ(after_old_read(history, 30, "9"), "valid");
  history.add(30, 40, "range-at", "8", "[]").revision = 0;
  EXPECT_EQ(history.checked_by("compacted-reads"), "valid") << "it may be stale";
}

}  // namespace
}  // namespace clew
