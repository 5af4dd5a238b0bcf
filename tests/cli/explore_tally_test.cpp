// What a search makes of its runs.

#include <gtest/gtest.h>

#include "harness/campaigns/explore/tally.h"
#include "harness/campaigns/launcher/run_progress.h"
#include "harness/campaigns/launcher/scratch.h"
#include "harness/io/atomic_file.h"
#include "nemesis/executor/journal.h"
#include "reports/results/live.h"

namespace clew::explore {
namespace {

using std::chrono::seconds;

std::string command() { return "clew test again"; }

RunRecord stopped_after(int time) {
  return {.outcome = RunOutcome::stopped, .took = seconds(time)};
}

Exploration with_three_passes() {
  Exploration search{.is_finished = true};
  for (int run = 0; run < 3; ++run)
    count_run(search, {}, {.outcome = RunOutcome::passed, .exit_code = 0, .took = seconds(10)},
              command);
  return search;
}

TEST(ExploreTally, ARunThatHangsUntilTheEndMakesTheSearchUnknown) {
  Exploration search = with_three_passes();
  count_run(search, {}, stopped_after(30), command);
  EXPECT_EQ(search.exit_code(), 0);
  count_run(search, {}, stopped_after(90), command);
  const Exploration stored = exploration_from_json(exploration_json(search));
  EXPECT_EQ(stored.exit_code(), 2);
  EXPECT_EQ(stored.cut_off, 1U);
  EXPECT_NE(exploration_text(stored, {}).find(command()), std::string::npos);
  EXPECT_NE(exploration_junit(stored).find(command() + "</error>"), std::string::npos);
}

TEST(ExploreTally, AnExperimentCountsOnlyInARunWhoseChecksDecided) {
  Exploration search = with_three_passes();
  const auto add_run = [&](Outcome linearizable) {
    Results results{.system = "my",
                    .verdicts = {{.checker = "linearizable", .outcome = linearizable}},
                    .ops = {.ok = 9}};
    results.coverage.exam = {{{.name = "leader-cut",
                               .claims = {"linearizability"},
                               .status = ExperimentResult::Status::met}}};
    count_run(search, {}, {.outcome = RunOutcome::passed, .results = results}, command);
    return search.exam.value_or(Exam{}).experiments.at(0).status;
  };
  EXPECT_EQ(add_run(Outcome::unknown), ExperimentResult::Status::open);
  EXPECT_EQ(add_run(Outcome::valid), ExperimentResult::Status::met);
  EXPECT_EQ(search.examined_claims().at(0).status, ClaimStatus::held);
}

TEST(ExploreTally, AFirstRunThatHangsHasItsCommandToo) {
  Exploration search{.is_finished = true};
  count_run(search, {}, stopped_after(100), command);
  EXPECT_TRUE(search.has_overdue_run());
}

TEST(ExploreTally, ASlowRunIsDescribedByItsPhaseAndItsLastError) {
  const CampaignScratch folder;
  const Live live{
      .phase = "healing", .elapsed = seconds(276), .ops = {.ok = 1200}, .seconds = {{{.ok = 9}}}};
  write_file_atomically(folder.path() / "live.json", live_to_json(live));
  FaultJournal(folder.path() / "schedule.jsonl")
      .write({.id = "m#1",
              .fault = "membership",
              .target = "n1",
              .due = seconds(20),
              .error = "could not be healed: n1 was not added again"},
             "failed", seconds(50));
  Exploration search = with_three_passes();
  RunRecord slow = stopped_after(55);
  slow.progress = progress_of_run(folder.path());
  count_run(search, {}, slow, command);
  EXPECT_EQ(search.troubles.at(0).text,
            "it had not ended after 55.0 s of real time: it was in the phase 'healing' at 4 m 36 s "
            "of the run, after 1,200 successful operations; its last error: m#1 could not be "
            "healed: n1 was not added again");
}

TEST(ExploreTally, ALongerBudgetIsAdvisedOnlyIfTheBudgetEndedTheRun) {
  for (const int time : {100, 301}) {
    Exploration search{.is_finished = true};
    count_run(search, {}, stopped_after(time), command);
    EXPECT_EQ(search.troubles.at(0).text.ends_with("--budget"), time == 100);
  }
}

TEST(ExploreTally, OnlyItsOwnerCanEnterTheFolderOfATrial) {
  const CampaignScratch folder;
  EXPECT_EQ(std::filesystem::status(folder.path()).permissions(),
            std::filesystem::perms::owner_all);
}

TEST(ExploreTally, ARunThatWasOnlySlowIsCutOff) {
  Exploration search = with_three_passes();
  RunRecord slow = stopped_after(100);
  slow.was_only_slow = true;
  count_run(search, {}, slow, command);
  EXPECT_EQ(search.cut_off, 1);
  EXPECT_EQ(search.exit_code(), 0);
}

TEST(ExploreTally, OneAbnormalRunMakesASearchUnknownAndAnEmptyOneDoesNot) {
  Exploration search = with_three_passes();
  search.claims = {{.name = "linearizability", .status = ClaimStatus::held}};
  RunRecord empty{.outcome = RunOutcome::unknown, .exit_code = 2};
  empty.results = Results{.sentence = "no fault took effect"};
  count_run(search, {}, empty, command);
  EXPECT_EQ(exploration_headline(search).words, "NO FINDING IN ONLY 3 RUNS");
  EXPECT_NE(exploration_junit(search).find("no fault took effect"), std::string::npos);
  EXPECT_EQ(exploration_junit(search).find("<error"), std::string::npos);
  count_run(search, {},
            {.outcome = RunOutcome::not_started, .exit_code = 4, .message = "n1 did not start"},
            command);
  EXPECT_EQ(exploration_from_json(exploration_json(search)).exit_code(), 2);
}

TEST(ExploreTally, AGapStaysUnlessSomeRunFilledIt) {
  Exploration search;
  merge_gaps(search, {named_gap("scenario", "a", "")});
  merge_gaps(search, {{"writes before a flush at 5 s"}, named_gap("scenario", "b", "")});
  merge_gaps(search, {{"writes before a flush at 7 s"}});
  merge_gaps(search, {});
  EXPECT_EQ(*search.untested, std::vector<Untested>{{"writes before a flush at 5 s"}});
}

}  // namespace
}  // namespace clew::explore
