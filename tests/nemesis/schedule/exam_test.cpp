#include <gtest/gtest.h>

#include <algorithm>
#include <map>

#include "harness/fault_state/awaits_writes.h"
#include "harness/util/nearest.h"
#include "nemesis/exam/exam_rounds.h"
#include "nemesis/planner/given_rounds.h"
#include "nemesis/schedule/named_rounds.h"
#include "nemesis/schedule/scenarios.h"
#include "nemesis/schedule/schedule_file.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

using namespace std::chrono_literals;
using rounds::Round;
using Names = std::vector<std::string>;
using Status = ExperimentResult::Status;

ExamPlan plan_of(const Names& names, bool is_binding = true) {
  ExamPlan plan{.is_binding = is_binding};
  for (const std::string& name : names) plan.entries.push_back({.result = {.name = name}});
  return plan;
}

Round draw_from(rounds::Source& source, Nanos election = 600ms, Nanos start = {}) {
  static const rounds::AvailableFaults available;
  Rng rng(1);
  rounds::Draft draft{.available = available, .election = election, .rng = rng, .start = start};
  source.draw(draft);
  move_round(draft.steps, draft.start);
  return draft.steps;
}

// All goes well, except in the step of that name.
void play(ExamRounds& exam, Round round, const std::string& missed = "",
          const std::string& hit = "n1") {
  for (FaultRecord& step : round) {
    step.verified = step.verified_healed = step.saw_until = step_of(step).step != missed;
    step.hit = hit_nodes({{.name = hit}});
  }
  exam.learn(round, {round});
}

ExperimentResult first_result(const ExamRounds& exam) {
  return exam.result({.why = "no time"}).experiments.at(0);
}

TEST(Experiments, NameOnlyStepsThatTheyHaveAndReplayAsOneRound) {
  for (const Experiment& it : experiments()) {
    SCOPED_TRACE(it.name);
    EXPECT_FALSE(it.claims.empty());
    EXPECT_FALSE(contains(scenario_names(), it.name));
    ExamRounds exam(plan_of({it.name}));
    const Round round = draw_from(exam);
    EXPECT_EQ(split_into_rounds(parse_schedule(schedule_to_toml(round), it.name, {})).size(), 1U);
    EXPECT_TRUE(miss_of(it, round).has_value()) << "a round that was not played must not count";
    play(exam, round, it.observed.unwanted.empty() ? "" : it.observed.unwanted.front());
    EXPECT_EQ(first_result(exam).status, Status::met);
    EXPECT_TRUE(draw_from(exam).empty());
  }
}

TEST(ExamRounds, ARoundThatASnapshotSpoiledIsRepeatedButTheLastTryCounts) {
  ExamRounds exam(plan_of({"deposed-leads"}));
  for (int tries = 0; tries < 6; ++tries) {
    EXPECT_EQ(first_result(exam).status, Status::open);
    play(exam, draw_from(exam));
  }
  EXPECT_EQ(first_result(exam).status, Status::met);
}

TEST(Experiments, AFailoverOutlastsTheLivenessLimitHoweverSlowTheElection) {
  for (const Nanos election : {Nanos{100ms}, Nanos{20s}}) {
    ExamRounds exam(plan_of({"leader-cut"}));
    const FaultRecord cut = draw_from(exam, election).front();
    EXPECT_TRUE(awaits_failover(cut));
    EXPECT_LT(cut.planned_heal, 2 * progress_limit);
  }
}

TEST(ExamRounds, AFaultThatNoWriteEndedDoesNotCount) {
  ExamRounds exam(plan_of({"leader-killed"}));
  Round round = draw_from(exam);
  round[0].verified = round[0].verified_healed = true;
  exam.learn(round, {round});
  EXPECT_EQ(first_result(exam).status, Status::open);
  EXPECT_NE(first_result(exam).why.find("ended before"), std::string::npos);
}

TEST(ExamRounds, AMissIsRepeatedAfterTheOthersAndForLongerAndThenStaysOpen) {
  ExamRounds exam(plan_of({"all-campaign", "leader-killed"}));
  std::vector<Nanos> lengths;
  Names order;
  for (Round round = draw_from(exam); !round.empty(); round = draw_from(exam)) {
    order.push_back(round_of(round[0]));
    if (round.size() > 1) lengths.push_back(round[1].lasts);
    play(exam, round, "held");
  }
  EXPECT_EQ(order,
            (Names{"all-campaign#1", "leader-killed#1", "all-campaign#2", "all-campaign#3"}));
  EXPECT_EQ(lengths, (std::vector<Nanos>{1500ms, 4500ms, 13500ms}));
  EXPECT_EQ(first_result(exam).status, Status::open);
}

TEST(ExamRounds, WhatAShortRunHadNoTimeForIsLeftOut) {
  EXPECT_EQ(first_result(ExamRounds(plan_of({"all-killed"}, false))).status, Status::left_out);
  EXPECT_EQ(first_result(ExamRounds(plan_of({"all-killed"}, true))).status, Status::open);
}

TEST(ExamRounds, AShortRunBeginsWithTheQuickOnes) {
  for (const bool is_binding : {true, false}) {
    ExamRounds exam(plan_of({"all-killed", "clock-ahead"}, is_binding));
    EXPECT_EQ(round_of(draw_from(exam).front()), is_binding ? "all-killed#1" : "clock-ahead#1");
  }
}

TEST(ExamRounds, ASystemThatNeedsNoSnapshotLeavesThatExperimentOut) {
  for (const bool logs_snapshots : {true, false}) {
    ExamRounds exam(plan_of({"snapshot-leads"}));
    exam.observe_by([=](const std::string& /*situation*/) { return logs_snapshots; });
    int rounds = 0;
    for (Round it = draw_from(exam); !it.empty(); it = draw_from(exam), ++rounds)
      play(exam, it, "installed");
    EXPECT_EQ(rounds, logs_snapshots ? 2 : 1);
    EXPECT_EQ(first_result(exam).status, Status::left_out);
  }
}

TEST(ExamRounds, EachCaseMustBeMet) {
  ExamPlan plan = plan_of({"minority-away"});
  plan.entries[0].targets = {"n1", "n2", "n3"};
  ExamRounds exam(plan);
  for (Round it = draw_from(exam); !it.empty(); it = draw_from(exam))
    play(exam, it, it[0].target == "n2" ? "cut" : "", it[0].target);
  EXPECT_EQ(first_result(exam).status, Status::open);
  EXPECT_EQ(first_result(exam).met_cases, 2U);
}

TEST(ExamRounds, ARoundCountsForEachGroupThatItsVictimLeads) {
  ExamPlan plan = plan_of({"leader-cut"});
  plan.entries[0].targets = {"leader"};
  plan.entries[0].is_for_each_group = true;
  ExamRounds exam(plan);
  const std::map<std::string, std::string> leaders{{"a", "n1"}, {"b", "n2"}, {"c", "n1"}};
  exam.see_leaders(leaders);
  Names aims;
  for (Round it = draw_from(exam); !it.empty(); it = draw_from(exam)) {
    EXPECT_EQ(first_result(exam).status, Status::open);
    aims.push_back(it[0].group);
    play(exam, it, "", leaders.at(it[0].group));
  }
  EXPECT_EQ(aims, (Names{"a", "b"}));
  EXPECT_EQ(first_result(exam).met_cases, 3U);
  EXPECT_EQ(first_result(exam).status, Status::met);
}

TEST(ExamRounds, TheKillOfTheCalibrationIsNotRepeated) {
  ExamRounds exam(plan_of({"leader-killed"}));
  play(exam, {until_failover("calibration#1/leader", "pause", "leader", progress_limit)});
  EXPECT_EQ(exam.remaining(), Names{"leader-killed"});
  play(exam, {until_failover("calibration#2/leader", "kill", "leader", progress_limit)});
  EXPECT_EQ(first_result(exam).status, Status::met);
}

TEST(GivenRounds, ARecordedRoundComesNoSoonerThanItDidAndKeepsItsLength) {
  const Round schedule{{.id = "a#1/it", .fault = "kill", .planned = 5s, .planned_heal = 6s},
                       {.id = "b#1/it", .fault = "kill", .planned = 7s, .planned_heal = 9s}};
  GivenRounds replay = GivenRounds::as_recorded(schedule);
  EXPECT_EQ(draw_from(replay, {}, 1s).at(0).planned, 5s);
  EXPECT_EQ(draw_from(replay, {}, 10s).at(0).planned_heal, 12s);
  GivenRounds rounds = GivenRounds::one_after_another(schedule);
  EXPECT_EQ(draw_from(rounds, {}, 1s).at(0).planned, 1s);
}

}  // namespace
}  // namespace clew
