// What clew shows of a run beforehand, what it records and what it replays are the same.

#include <gtest/gtest.h>

#include <fstream>
#include <regex>

#include "harness/cli/options/chosen_system.h"
#include "harness/cli/options/tested_options.h"
#include "harness/cli/preflight.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "tests/cli/command.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

std::string compared(std::vector<std::string> words) {
  words.insert(words.begin(), {"clew", "test", "etcd"});
  const TestArguments test = parse_test(words);
  const RunSpec spec = resolve(test, *make_system(test), PlannedCluster(test), 1);
  RunInfo info;
  record_options(info, with_defaults_of(spec, test.rows), *make_system(test));
  return info.compared_options.value();
}

TEST(RunSpec, RunsAreComparedByWhatDiffersFromTheDefaultsInForce) {
  EXPECT_EQ(compared({}), "");
  EXPECT_EQ(compared({"--rate=3500"}), "");
  EXPECT_EQ(compared({"--rate=1000"}), "--rate=1000");
  EXPECT_EQ(compared({"--rate=1000", "--nemesis=kill"}), "");
  EXPECT_EQ(compared({"--election=400ms"}), "--election=400ms") << "it is not randomized then";
  EXPECT_EQ(compared({"--nemesis=connectivity"}), "");
}

TEST(RunSpec, ARunThatEndsBeforeItsFirstShortLeaseSaysSo) {
  for (const int seconds : {10, 20}) {
    const TestArguments test =
        parse_test({"clew", "test", "etcd", "--time-limit=" + std::to_string(seconds)});
    const RunSpec spec = resolve(test, *make_system(test), PlannedCluster(test), 1);
    EXPECT_EQ(std::ranges::count(spec.untested, "lease expiry", &Untested::what),
              seconds == 10 ? 1 : 0);
  }
}

TEST(RunSpec, AShortSteeredRunHasTheDisksThatItsScenariosNeed) {
  const TestArguments test = parse_test({"clew", "test", "etcd", "--time-limit=25"});
  const PlannedCluster cluster(test);
  for (std::uint64_t seed = 0; seed < 20; ++seed)
    EXPECT_EQ(resolve(test, *make_system(test), cluster, seed).uses_lossy_disks(),
              cluster.why_not(Need::lossy_disks).empty())
        << seed;
}

class WithoutClocks final : public Cluster {
 public:
  explicit WithoutClocks(const TestArguments& test) : planned_(test) {}

  std::span<const Node> nodes() const override { return planned_.nodes(); }
  std::string why_not(Need need) const override {
    return need == Need::bend_clocks ? "no code" : "";
  }
  Machine& machine(const Node& node) override { return planned_.machine(node); }
  Fd dial(const Node& node, std::uint16_t port, Deadline deadline, std::string& why) override {
    return planned_.dial(node, port, deadline, why);
  }
  Network* network() override { return nullptr; }

 private:
  PlannedCluster planned_;
};

TEST(RunSpec, ImpossibleClockFaultsAreLeftOutWithAWarningUnlessNamed) {
  for (const std::string nemesis : {"all", "swarm", "clock,kill"}) {
    const TestArguments test =
        parse_test({"clew", "test", "etcd", "--time-limit=10m", "--nemesis=" + nemesis});
    const RunSpec spec = resolve(test, *make_system(test), WithoutClocks(test), 1);
    const bool is_named = nemesis == "clock,kill";
    EXPECT_FALSE(spec.schedule.empty()) << nemesis;
    EXPECT_EQ(std::ranges::count(spec.schedule, "clock", &FaultRecord::fault) > 0, is_named)
        << nemesis;
    EXPECT_EQ(std::ranges::count(spec.warnings, "clock faults were not tested: no code"),
              is_named ? 0 : 1)
        << nemesis;
  }
}

RunSpec spec_of(std::vector<std::string> words) {
  words.insert(words.begin(), {"clew", "test"});
  const TestArguments test = parse_test(words);
  return resolve(test, *make_system(test), PlannedCluster(test), 1);
}

TEST(RunSpec, AllSparesASystemWhatItCannotBeHitWithButANamedFaultStays) {
  const auto count = [](const char* nemesis, const char* fault) {
    return std::ranges::count(spec_of({"redis", "--time-limit=10m", nemesis}).schedule, fault,
                              &FaultRecord::fault);
  };
  EXPECT_GT(count("--nemesis=all", "kill"), 0);
  EXPECT_EQ(count("--nemesis=all", "defragment"), 0);
  EXPECT_GT(count("--nemesis=defragment", "defragment"), 0);
}

TEST(RunSpec, EachRunWithAScenarioIsSteeredAndAShortOneHasItsOtherFaultsAlone) {
  EXPECT_TRUE(spec_of({"etcd", "--nemesis=scenario:lone-leader"}).chooses_rounds());
  EXPECT_TRUE(spec_of({"etcd@3.4.23..3.5.16"}).chooses_rounds());
  EXPECT_TRUE(spec_of({"etcd", "--nemesis=scenario", "--time-limit=10"}).chooses_rounds());
  const RunSpec brief = spec_of({"etcd", "--time-limit=20"});
  EXPECT_FALSE(brief.chooses_rounds());
  EXPECT_FALSE(brief.schedule.empty());
  EXPECT_THROW(spec_of({"etcd", "--nodes=1", "--nemesis=scenario:lone-leader"}), EnvironmentError);
}

TEST(RunSpec, AnUpgradeTakesEachNodeThroughEachVersionWhateverTheOtherFaults) {
  const auto upgrades = [](const char* system) {
    const RunSpec spec = spec_of({system, "--nodes=3", "--nemesis=kill", "--time-limit=60"});
    EXPECT_GT(std::ranges::count(spec.schedule, "kill", &FaultRecord::fault), 0) << system;
    EXPECT_TRUE(std::ranges::is_sorted(spec.schedule, {}, &FaultRecord::planned)) << system;
    return std::ranges::count(spec.schedule, "upgrade", &FaultRecord::fault);
  };
  EXPECT_EQ(upgrades("etcd@3.4.23"), 0);
  EXPECT_EQ(upgrades("etcd@3.4.23..3.5.16"), 3);
}

TEST(RunSpec, AScheduleFileIsPlayedAsItIsAndMustUpgradeARangeOfVersions) {
  const TemporaryFolder folder;
  const auto with = [&](const char* system, const std::string& fault) {
    const std::filesystem::path file = folder.path() / (fault + ".toml");
    std::ofstream(file) << "[[fault]]\nfault = '" << fault
                        << "'\ntarget = 'n1'\nat = '1s'\nlasts = '1s'\n";
    return spec_of({system, "--schedule=" + file.string()});
  };
  const RunSpec plain = with("etcd", "kill");
  ASSERT_EQ(plain.schedule.size(), 1U);
  EXPECT_EQ(plain.schedule.front().fault, "kill");
  EXPECT_FALSE(plain.chooses_rounds());
  EXPECT_EQ(with("etcd@3.4.23..3.5.16", "upgrade").schedule.size(), 1U);
  EXPECT_THROW(with("etcd@3.4.23..3.5.16", "kill"), UsageError);
}

TEST(RunSpec, AScenarioWithTwoNodesAwayNeedsFive) {
  for (const int nodes : {4, 5}) {
    const TestArguments test =
        parse_test({"clew", "test", "etcd", "--nodes=" + std::to_string(nodes)});
    const RunSpec spec = resolve(test, *make_system(test), PlannedCluster(test), 1);
    EXPECT_EQ(std::ranges::count(spec.scenarios, "pair-installed"), nodes == 5 ? 1 : 0);
    const auto names_it = [](const Untested& gap) {
      return gap.what.find("pair-installed") != std::string::npos && gap.enable == "--nodes 5";
    };
    EXPECT_EQ(std::ranges::any_of(spec.unplayable_scenarios, names_it), nodes == 4);
  }
}

TEST(RunSpec, ASystemWithoutCompactionOmitsThatStepAndKeepsTheScenario) {
  const TestArguments test = parse_test({"clew", "test", "consul"});
  const RunSpec spec = resolve(test, *make_system(test), PlannedCluster(test), 1);
  EXPECT_EQ(std::ranges::count(spec.scenarios, "idle-restart"), 1);
  EXPECT_EQ(std::ranges::count(spec.available_faults.value().omitted_steps, "idle-restart/compact"),
            1);
  EXPECT_EQ(std::ranges::count(spec.scenarios, "compaction-crash"), 0);
}

TEST(RunSpec, WithoutASeedPrintConfigShowsWhatOneMayChoose) {
  const std::string out = testing::clew({"test", "etcd", "--config=none", "--print-config"}).out;
  for (const char* line : {"# concurrency = \"105\"", "# rate = \"3500\"",
                           "# election = \"100ms or 120ms\"", "--snapshot-count: 50 or 100 or 300"})
    EXPECT_NE(out.find(line), std::string::npos) << line << "\n" << out;
}

TEST(RunSpec, RunJsonAgreesWithPrintConfigAndAReplayUsesItsDefaults) {
  if (const std::string why = testing::missing_for_clusters(); !why.empty()) GTEST_SKIP() << why;
  const TemporaryFolder folder;
  const std::filesystem::path latest = folder.path() / "store/latest";
  std::vector<std::string> words{"test", "etcd", "--nodes=3", "--time-limit=1", "--seed=4"};
  testing::clew(words, folder.path());
  RunInfo run = read_run_info(latest);
  words.emplace_back("--print-config");
  const std::string printed = testing::clew(words, folder.path()).out;
  EXPECT_EQ(run.concurrency, 63);
  EXPECT_GT(run.options.size(), 20U);
  for (const auto& [name, text] : run.options) {
    std::smatch found;
    ASSERT_TRUE(std::regex_search(
        printed, found, std::regex("\n(?:# )?" + name + "(?: = \"(.*)\"| = false| = \\[\\])? +#")))
        << name << "\n"
        << printed;
    EXPECT_EQ(found.str(1), text) << name;
  }
  ASSERT_FALSE(run.server_settings.empty());
  for (const std::string& setting : run.server_settings)
    EXPECT_NE(printed.find(setting), std::string::npos) << setting;

  // As if the run were from a release with other defaults.
  const std::map<std::string, std::string> older{
      {"rate", "70"}, {"op-timeout", "3s"}, {"ops-per-key", "7"}};
  for (auto& [name, text] : run.options)
    if (older.contains(name)) text = older.at(name);
  write_file_atomically(latest / "run.json", run_info_to_json(run));
  const TestArguments again = arguments_of(run, latest);
  EXPECT_EQ(again.op_timeout, std::chrono::seconds(3));
  EXPECT_EQ(again.workload_options.number("ops-per-key"), 7);
  EXPECT_EQ(again.system_options.text("election"), "400ms") << "the read timeout depends on it";
  const CommandResult replay = testing::clew({"replay", "latest"}, folder.path());
  const RunInfo replayed = read_run_info(latest);
  EXPECT_NE(replayed.started, run.started) << replay.err;
  EXPECT_EQ(replayed.concurrency, 63);
  EXPECT_EQ(replayed.server_settings, run.server_settings);
  for (std::size_t i = 0; i < run.options.size(); ++i) {
    if (run.options[i].first == "schedule") continue;
    EXPECT_EQ(replayed.options.at(i), run.options[i]);
  }
}

}  // namespace
}  // namespace clew
