#include "nemesis/networks.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <utility>

#include "checkers/oracles/stall_limit.h"
#include "nemesis/schedule/plan.h"

namespace clew {
namespace {

using Pair = std::pair<std::size_t, std::size_t>;  // All networks, and those with a majority.

Pair count(std::size_t nodes) {
  const auto& all = partial_networks(nodes);
  return {all.size(), std::count_if(all.begin(), all.end(),
                                    [](const PartialNetwork& each) { return each.has_majority; })};
}

TEST(PartialNetworks, FiveNodesHaveNinetyAndFiftyFiveOfThemAConnectedMajority) {
  EXPECT_EQ(count(5), Pair(90, 55));
}

TEST(PartialNetworks, FewerNodesHaveFewer) {
  EXPECT_EQ(count(3), Pair(6, 5));
  EXPECT_EQ(count(4), Pair(20, 8));
}

TEST(PartialNetworks, BeginWithNoLinkAndEndWithAll) {
  EXPECT_TRUE(partial_networks(5).front().links.empty());
  EXPECT_FALSE(partial_networks(5).front().has_majority);
  EXPECT_EQ(partial_networks(5).back().links.size(), 10U);
  EXPECT_TRUE(partial_networks(5).back().has_majority);
}

// Where Raft without further care stands still for ever (Ng, Haridi and Carbone, Omni-Paxos, 2023):
// one node alone reaches a majority, so no majority is whole, and nothing may be demanded.
TEST(PartialNetworks, AStarHasNoWholeMajority) {
  int stars = 0;
  for (const PartialNetwork& each : partial_networks(5)) {
    if (each.links.size() != 4) continue;
    std::array<int, 5> degree{};
    for (const auto& [a, b] : each.links)
      ++degree.at(static_cast<std::size_t>(a)), ++degree.at(static_cast<std::size_t>(b));
    if (std::count(degree.begin(), degree.end(), 1) != 4) continue;
    ++stars;
    EXPECT_FALSE(each.has_majority);
  }
  EXPECT_EQ(stars, 2) << "the leader in the middle, or one of its followers";
}

// The old leader hears one of a whole majority, and that one hears it.
TEST(PartialNetworks, ALeaderThatReachesOneOfAMajorityIsAmongThem) {
  EXPECT_TRUE(std::any_of(
      partial_networks(5).begin(), partial_networks(5).end(), [](const PartialNetwork& each) {
        const auto of_leader = std::count_if(each.links.begin(), each.links.end(),
                                             [](const auto& link) { return link.first == 0; });
        return of_leader == 1 && each.links.size() == 4 && each.has_majority;
      }));
}

TEST(PartialNetworks, StayForLongerThanACheckerWaits) {
  EXPECT_GT(make_fault({.fault = "connectivity"})->overtime(), connectivity_limit);
}

}  // namespace
}  // namespace clew
