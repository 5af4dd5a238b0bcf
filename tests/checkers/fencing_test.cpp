#include "checkers/fencing.h"

#include <gtest/gtest.h>

#include "tests/support/calls.h"

namespace clew::testing {
namespace {

std::string judged(const std::vector<Called>& calls) {
  const Verdict verdict = fencing("lock")->check(history_of_calls(calls), {}, {});
  if (verdict.outcome != Outcome::invalid) return std::string(to_string(verdict.outcome));
  return verdict.counterexamples.at(0).anomaly;
}

TEST(Fencing, TwoHoldersAreSafeWhileTheLaterOneHasTheHigherToken) {
  EXPECT_EQ(judged({{0, 1, 2, "lock", {}, 5}, {1, 3, 4, "lock", {}, 9}}), "valid");
  EXPECT_EQ(judged({{0, 1, 3, "lock", {}, 9}, {1, 3, 4, "lock", {}, 5}}), "valid");
}

TEST(Fencing, ATokenThatComesAgainOrIsLowerIsFound) {
  EXPECT_EQ(judged({{0, 1, 4, "lock", {}, 5}, {1, 2, 3, "lock", {}, 5}}), "token-twice");
  EXPECT_EQ(judged({{0, 1, 2, "lock", {}, 9}, {2, 1, 9, "lock", {}, 7}, {1, 3, 4, "lock", {}, 5}}),
            "token-not-higher");
}

TEST(Fencing, OneGrantShowsNothing) { EXPECT_EQ(judged({{0, 1, 2, "lock", {}, 5}}), "unknown"); }

}  // namespace
}  // namespace clew::testing
