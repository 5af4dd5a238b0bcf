#include "nemesis/schedule/optional_steps.h"

#include <gtest/gtest.h>

#include "nemesis/schedule/scenarios.h"

namespace clew {
namespace {

TEST(OptionalSteps, WhatWaitedForAnOmittedStepKeepsItsTime) {
  std::vector<FaultRecord> round = scenario_at("idle-restart", "idle-restart#2", {});
  const std::size_t all = round.size();
  EXPECT_TRUE(omit_steps(round, {"full-disk/compact"}).empty());
  EXPECT_EQ(round.size(), all);
  EXPECT_TRUE(omit_steps(round, {"idle-restart/compact"}).contains("idle-restart/compact"));
  EXPECT_EQ(round.size(), all - 1);
  EXPECT_EQ(round.back().on.event, "applied");
  EXPECT_EQ(round.back().on.match, "idle-restart#2/idle");
  EXPECT_EQ(round.back().on.delay, std::chrono::milliseconds(200));
}

TEST(OptionalSteps, EachScenarioIsAValidScheduleWithoutThem) {
  for (const std::string& name : scenario_names()) {
    const std::string text = schedule_to_toml(required_steps(name));
    EXPECT_EQ(parse_schedule(text, name, {}).size() + scenario_traits(name).optional.size(),
              scenario_at(name, name, {}).size())
        << name;
  }
}

}  // namespace
}  // namespace clew
