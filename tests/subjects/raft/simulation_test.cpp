// Random schedules on simulated clusters: without a mistake nothing is found, each mistake is.

#include <gtest/gtest.h>

#include <cstdio>
#include <string>
#include <vector>

#include "tests/subjects/raft/random_run.h"
#include "tests/support/property.h"

namespace raft {
namespace {

constexpr Time run_length = std::chrono::seconds(10);

// What the seed leaves open: snapshots seldom or all the time, reads by quorum or by lease.
Settings settings_of(std::uint64_t seed, Bug bug) {
  return {.snapshot_every = seed % 3 == 0 ? 1000U : 20U, .lease = seed % 4 == 0, .bug = bug};
}

TEST(SimulatedRaft, HoldsThroughRandomFaults) {
  const std::uint64_t first = clew::testing::property_seed(1);
  const std::uint64_t seeds = clew::testing::property_cases(12);
  std::size_t answered = 0;
  for (std::uint64_t seed = first; seed < first + seeds; ++seed) {
    const RandomRun run = run_at_random(settings_of(seed, Bug::none), seed, run_length);
    ASSERT_EQ(run.finding, "") << "seed " << seed;
    answered += run.answered;
  }
  EXPECT_GT(answered, 1000 * seeds);
}

// The others are found step by step in schedules_test.cpp, and two in journal_test.cpp.
std::vector<BugInfo> found_at_random() {
  std::vector<BugInfo> some;
  for (const BugInfo& each : bugs) switch (each.bug) {
      case Bug::commits_old_terms:
      case Bug::changes_members_too_early:
      case Bug::changes_members_twice_at_once:
      case Bug::votes_unsynced:
      case Bug::drops_damaged_tail:
      case Bug::keeps_torn_tail:
      case Bug::leads_without_majority: break;
      default: some.push_back(each);
    }
  return some;
}

class EachBug : public testing::TestWithParam<BugInfo> {};

TEST_P(EachBug, IsFoundByRandomFaults) {
  constexpr std::uint64_t enough = 300;
  for (std::uint64_t seed = 1; seed <= enough; ++seed) {
    const RandomRun run = run_at_random(settings_of(seed, GetParam().bug), seed, run_length);
    if (run.finding.empty()) continue;
    std::printf("%s: %s; seed %d\n", std::string(GetParam().id).c_str(), run.finding.c_str(),
                static_cast<int>(seed));
    return;
  }
  ADD_FAILURE() << GetParam().what << ": not found in " << enough << " runs";
}

INSTANTIATE_TEST_SUITE_P(Raft, EachBug, testing::ValuesIn(found_at_random()),
                         [](const auto& each) { return std::string(each.param.id); });

}  // namespace
}  // namespace raft
