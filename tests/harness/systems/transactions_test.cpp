// What systems declare of their transactions, and what belongs to TiDB as a cluster.

#include "checkers/transactions/transactions.h"

#include <gtest/gtest.h>

#include <fstream>

#include "checkers/oracles/oracle.h"
#include "harness/error.h"
#include "harness/records/timestamp_log.h"
#include "harness/store/node_files.h"
#include "harness/systems/described/described_isolation.h"
#include "harness/systems/described/plain_system.h"
#include "harness/systems/tidb/tiup.h"
#include "tests/support/plugin.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

void expect_checker_knows(const std::string& level) {
  Options options;
  options.set(isolation_option, {level});
  EXPECT_NO_THROW(transaction_checker(Datatype::list_append, options)) << level;
}

TEST(DeclaredIsolation, EachWeakerModeDeclaresALevelThatTheCheckerKnows) {
  for (const char* name : {"consul", "etcd", "galera", "tidb", "tidb-cluster"})
    for (const std::string& mode : testing::make_plugin<System>(name)->other_modes()) {
      if (mode.ends_with("no-fsync")) continue;  // It weakens durability, not isolation.
      const std::size_t equals = mode.find('=');
      const auto system = testing::make_plugin<System>(
          name, {{mode.substr(2, equals - 2),
                  {equals == std::string::npos ? "true" : mode.substr(equals + 1)}}});
      EXPECT_NE(system->promise(false).isolation, "") << name << " " << mode;
      expect_checker_knows(system->promise(false).isolation);
    }
  for (const std::string& level : declarable_isolation_levels()) expect_checker_knows(level);
}

// The level of a TOML file that begins with `top`, or its mistake.
std::string declared_level(const std::string& top, const std::string& mode = "safe",
                           bool fast = false) {
  const TemporaryFolder folder;
  std::ofstream(folder.path() / "my.toml") << top << R"(
[options]
mode = { default = "safe", help = "the mode" }
fast = { flag = "--fast", help = "go faster" }
[service]
command = ["true", "{mode}", "{fast}"]
[client]
command = ["true"]
)";
  try {
    const Description description = read_description(folder.path() / "my.toml");
    Options options;
    options.set("mode", {mode});
    options.set("fast", fast ? std::vector<std::string>{"true"} : std::vector<std::string>{});
    return PlainSystem(description, options).promise(false).isolation;
  } catch (const UsageError& e) {
    return std::string(e.what()).substr(folder.path().string().size() + 1);
  }
}

TEST(DeclaredIsolation, ATomlFileDeclaresOneLevelOrOneForEachValueOfAnOption) {
  EXPECT_EQ(declared_level(""), "");
  EXPECT_EQ(declared_level("isolation = 'serializable'"), "serializable");
  const std::string table = "[isolation]\nalways = 'serializable'\n";
  EXPECT_EQ(declared_level(table + "mode.rc = 'read-committed'"), "serializable");
  EXPECT_EQ(declared_level(table + "mode.rc = 'read-committed'", "rc"), "read-committed");
  EXPECT_EQ(declared_level(table + "fast = 'read-atomic'"), "serializable");
  EXPECT_EQ(declared_level(table + "fast = 'read-atomic'", "safe", true), "read-atomic");
}

TEST(DeclaredIsolation, MistakesAreReportedWithTheirLine) {
  for (const auto& [top, message] : std::map<std::string, std::string>{
           {"isolation = 'serialisable'", "my.toml:1: unknown isolation level 'serialisable'"},
           {"[isolation]\nslow = 'serializable'", "my.toml:2: unknown option 'slow'"},
           {"[isolation]\nmode = 'serializable'", "my.toml:2: mode has values"},
           {"[isolation]\nfast = 'serializable'\nmode.a = 'serializable'",
            "my.toml:3: [isolation] can depend on one option"}})
    EXPECT_EQ(declared_level(top).substr(0, message.size()), message);
}

TEST(Tiup, TheNewestReleaseWithAllMissingProgramsIsUsed) {
  const TemporaryFolder home;
  const auto install = [&](const std::string& component, const char* release) {
    auto program = home.path() / "components" / component / release / (component + "-server");
    std::filesystem::create_directories(program.parent_path());
    std::ofstream(program) << "#!/bin/sh\n";
    std::filesystem::permissions(program, std::filesystem::perms::owner_all);
    return program;
  };
  const std::map<std::string, std::string> none{{"pd", ""}, {"tikv", ""}};
  EXPECT_THROW(find_tidb_programs(none, home.path(), ""), EnvironmentError);
  for (const char* release : {"v8.5.0", "v8.10.0", "v9.0.0"}) install("pd", release);
  install("tikv", "v8.5.0");
  const auto tikv = install("tikv", "v8.10.0");
  EXPECT_EQ(find_tidb_programs(none, home.path(), "").paths.at("tikv"), tikv);
  EXPECT_EQ(find_tidb_programs(none, home.path(), "8.5.0").release, "v8.5.0");
  EXPECT_THROW(find_tidb_programs(none, home.path(), "v9.0.0"), EnvironmentError);
  EXPECT_EQ(find_tidb_programs({{"pd", ""}, {"tikv", tikv}}, home.path(), "").release, "v9.0.0");
  EXPECT_THROW(find_tidb_programs({{"tikv", home.path()}}, home.path(), ""), UsageError);
}

// Of the timestamp logs of two nodes.
Verdict check_timestamps(const std::string& first, const std::string& second,
                         const std::vector<FaultRecord>& faults = {}) {
  const TemporaryFolder folder;
  for (const auto& [node, text] : {std::pair{"n1", first}, std::pair{"n2", second}}) {
    std::filesystem::create_directories(folder.path() / "nodes" / node);
    std::ofstream(folder.path() / "nodes" / node / timestamp_log_file) << text;
  }
  return oracle_named("timestamps")
      ->check({}, {.nodes = {"n1", "n2"},
                   .faults = faults,
                   .read_node_files = node_files_in(folder.path(), {"n1", "n2"})})
      .value_or(Verdict{.reason = "no verdict"});
}

TEST(Timestamps, IncreaseAcrossFailovers) {
  EXPECT_EQ(check_timestamps("", "").reason, "no verdict");
  EXPECT_EQ(check_timestamps("1 2 100\n7 8 300\n", "3 4 200\n5 6 201\n").reason,
            "4 timestamps increase, across 2 failovers");
}

TEST(Timestamps, MayBeInAnyOrderIfTheirRequestsOverlap) {
  EXPECT_EQ(check_timestamps("1 3 200\n", "2 4 100\n").outcome, Outcome::valid);
}

TEST(Timestamps, OneThatGoesBackOrRepeatsIsAViolation) {
  // The latest response before the request is not the highest.
  const Verdict back = check_timestamps("1 3 300\n", "2 4 100\n5 6 200\n");
  EXPECT_EQ(back.outcome, Outcome::invalid);
  EXPECT_EQ(back.anomaly, "non-monotonic-timestamp");
  EXPECT_EQ(check_timestamps("1 3 100\n", "2 4 100\n").anomaly, "duplicate-timestamp");
}

TEST(Timestamps, DamageMakesThemUnknown) {
  const FaultRecord damage{.id = "damage#1", .fault = "damage", .applied = Nanos{1}};
  EXPECT_EQ(check_timestamps("1 2 200\n", "3 4 100\n", {damage}).outcome, Outcome::unknown);
  EXPECT_EQ(check_timestamps("1 2 200\n", "3 x\n").outcome, Outcome::unknown);
  EXPECT_EQ(check_timestamps("1 2 200\n", "3 4 30").outcome, Outcome::valid) << "cut short";
}

}  // namespace
}  // namespace clew
