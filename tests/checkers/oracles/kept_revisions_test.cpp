#include <gtest/gtest.h>

#include "harness/client.h"
#include "tests/support/directory_history.h"

namespace clew {
namespace {

// After each compaction one request is refused, and a read is served.
struct Refusals {
  int compactions = 3;
  const char* f = "range-at";
  int refused = 0, served = 1;  // Revisions, counted from that of the compaction.
  int read_at = 50;             // The refusal arrives at 40.
};

std::string verdict_of(const Refusals& given) {
  testing::DirectoryHistory history;
  for (int i = 100; i <= 100 * given.compactions; i += 100) {
    const std::string compaction = R"({"revision": )" + std::to_string(i) + "}";
    history.add(i + 10, i + 20, "compact", compaction, "null");
    Op& refused = history.add(i + 30, i + 40, given.f, std::to_string(i + given.refused), "null");
    refused.kind = Kind::fail;
    refused.error = history_forgotten;
    history.add(i + given.read_at, i + 60, "range-at", std::to_string(i + given.served), "[]");
  }
  return history.checked_by("kept-revisions");
}

TEST(KeptRevisions, TheRevisionOfACompactionMustNotBeRefused) {
  EXPECT_EQ(verdict_of({}), "kept-revision-refused");
  EXPECT_EQ(verdict_of({.f = "watch-from", .served = 0}), "kept-revision-refused");
  EXPECT_EQ(verdict_of({.refused = -1}), "no verdict");
}

TEST(KeptRevisions, SomebodyElseMayHaveCompactedFurther) {
  EXPECT_EQ(verdict_of({.served = 2}), "no verdict");
  EXPECT_EQ(verdict_of({.read_at = 35}), "no verdict");
  EXPECT_EQ(verdict_of({.compactions = 2}), "no verdict");
}

}  // namespace
}  // namespace clew
