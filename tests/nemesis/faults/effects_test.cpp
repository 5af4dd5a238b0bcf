#include <gtest/gtest.h>

#include <array>
#include <map>
#include <set>

#include "harness/error.h"
#include "harness/nemesis.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/scenarios.h"
#include "tests/support/logged_alarms.h"
#include "tests/support/sleepers.h"

namespace clew {
namespace {

// A fault without declared effects, as plug-ins were written before there were any.
class Silent : public Fault {
 public:
  static constexpr std::string_view name = "silent", summary = "declares nothing";
  static constexpr std::array<OptionSpec, 0> options{};
  explicit Silent(const Options& /*given*/) {}

  Value inject(Arena& /*arena*/, const Order& /*order*/, Rng& /*rng*/, Deadline /*by*/) override {
    return {};
  }
  Evidence verify(Arena& /*arena*/) override { return {}; }
  void heal(Arena& /*arena*/, Deadline /*deadline*/) override {}
  Evidence verify_healed(Arena& /*arena*/) override { return {}; }
  std::vector<std::string> targets() const override { return {"one"}; }
};
const Register<Fault, Silent> silent_registered;

class NoFiles final : public Silent {
 public:
  static constexpr std::string_view name = "no-files";
  static FaultEffects effects(const FaultRecord& /*record*/) { return {.may_crash_server = true}; }
  using Silent::Silent;
};
const Register<Fault, NoFiles> no_files_registered;

std::string flags_of(const FaultRecord& record) {
  const FaultEffects effects = effects_of(record);
  const std::vector<std::pair<bool, const char*>> flags{
      {effects.stops_nodes, "stops"},
      {effects.freezes, "freezes"},
      {effects.intermittent, "intermittent"},
      {effects.restarts_servers, "restarts"},
      {effects.may_crash_server, "crashes"},
      {effects.upgrades, "upgrades"},
      {effects.corrupts_data, "corrupts"},
      {effects.loses_unsynced_writes, "unsynced"},
      {effects.changes_membership, "membership"},
      {effects.clock_skew.has_value(), "skew"},
      {effects.bends_timers, "timers"},
      {effects.only_cuts_links, "links"},
      {effects.cut.has_value(), "sides"},
      {effects.partial_network, "partial"},
      {effects.clients_only, "clients"},
      {effects.observes_only, "observes"},
      {effects.pauses_clients, "pauses-clients"},
      {effects.writes_large_values, "large"},
      {effects.needs_small_values, "small"},
      {effects.needs_fast_links, "fast"},
      {!effects.without_lossy_disks.empty(), "substitute"}};
  std::string text;
  for (const auto& [is_set, name] : flags)
    if (is_set) text += (text.empty() ? "" : " ") + std::string(name);
  return text;
}

TEST(FaultEffects, ADeclaredEffectChangesWhatAnOracleExcuses) {
  testing::LoggedAlarms health({Alarm{.text = "panic: ", .anomaly = "panicked"}});
  health.hear("n1", "panic: too many open files");
  const auto outcome = [&](const char* fault, const char* node) {
    const Value hit = Value::object({{"nodes", Value::List{node}}});
    return health.verdict({{.fault = fault, .applied = Nanos{1}, .hit = hit}}).outcome;
  };
  EXPECT_EQ(outcome("no-files", "n1"), Outcome::unknown);
  EXPECT_EQ(outcome("no-files", "n2"), Outcome::invalid);
  EXPECT_EQ(outcome("silent", "n1"), Outcome::invalid);
  EXPECT_EQ(outcome("not-registered", "n1"), Outcome::invalid);
}

TEST(FaultEffects, OfTheShippedFaults) {
  const std::map<std::string_view, std::string> expected{
      {"ask", "clients observes"},
      {"client-pause", "clients pauses-clients"},
      {"clock", "skew"},
      {"compact", ""},
      {"connectivity", "partial small fast"},
      {"cpu", ""},
      {"damage", "restarts corrupts"},
      {"defragment", ""},
      {"disk", "restarts"},
      {"hold", ""},
      {"kill", "stops restarts"},
      {"large-values", "clients large"},
      {"log-pipe", ""},
      {"membership", "restarts crashes membership"},
      {"memory", "restarts crashes"},
      {"no-files", "crashes"},
      {"packet", "fast"},
      {"partition", "links"},
      {"pause", "stops freezes"},
      {"power-loss", "stops restarts unsynced substitute"},
      {"silent", ""},
      {"upgrade", "upgrades"},
      {"wipe", "stops restarts membership"}};
  // A new fault need not be listed here.
  for (const auto& [name, flags] : expected) {
    EXPECT_TRUE(FaultRegistry::instance().entries().contains(name)) << name;
    EXPECT_EQ(flags_of({.fault = std::string(name)}), flags) << name;
  }
}

// Somebody else's, on which no fault lacks what it needs.
class CapableExistingCluster final : public Cluster {
 public:
  std::span<const Node> nodes() const override { return nodes_; }
  std::string why_not(Need /*need*/) const override { return {}; }
  bool is_existing() const override { return true; }
  Machine& machine(const Node& /*node*/) override { throw HarnessError("it has no machines"); }
  Fd dial(const Node& /*node*/, std::uint16_t /*port*/, Deadline /*deadline*/,
          std::string& /*why*/) override {
    return {};
  }
  Network* network() override { return nullptr; }

 private:
  std::array<Node, 5> nodes_{};
};

TEST(FaultEffects, AnExistingClusterGetsOnlyFaultsThatDeclareToSpareIt) {
  std::set<std::string_view> allowed;
  for (const auto& [name, entry] : FaultRegistry::instance().entries())
    if (why_impossible({.fault = std::string(name)}, CapableExistingCluster(), Sleepers()).empty())
      allowed.insert(name);
  EXPECT_EQ(allowed, (std::set<std::string_view>{"ask", "canary", "client-pause", "connectivity",
                                                 "mark", "partition", "write-pause"}));
}

TEST(FaultEffects, DependOnKindParametersAndOutcome) {
  const std::vector<std::pair<FaultRecord, std::string>> expected{
      {{.fault = "disk", .kind = "slow-fsync"}, "restarts"},
      {{.fault = "disk", .kind = "full"}, "restarts crashes"},
      {{.fault = "disk", .kind = "bit-rot"}, "restarts corrupts"},
      {{.fault = "disk", .kind = "lying-fsync"}, "restarts corrupts"},
      {{.fault = "membership", .kind = "transfer"}, "restarts"},
      {{.fault = "kill", .parameters = {{"storm", "50ms"}}}, "stops intermittent restarts"},
      {{.fault = "hold", .parameters = {{"drip", "2ms"}}}, "fast"},
      {{.fault = "clock", .parameters = {{"monotonic", "true"}}}, "skew timers"},
      {{.fault = "clock", .parameters = {{"monotonic", "false"}}}, "skew"},
      {{.fault = "wipe", .error = "timeout"}, "stops restarts crashes membership"}};
  for (const auto& [record, flags] : expected)
    EXPECT_EQ(flags_of(record), flags) << record.fault << ":" << record.kind;
}

TEST(FaultEffects, AShrinkIsReadFromItsCodeAndOnlyWithoutOneFromItsSentence) {
  const auto may_crash = [](const char* sentence, const char* code) {
    return effects_of({.fault = "membership",
                       .kind = "shrink",
                       .verified_healed = true,
                       .heal_evidence = sentence,
                       .heal_code = code})
        .may_crash_server;
  };
  EXPECT_TRUE(may_crash("reworded", "members-removed"));
  EXPECT_FALSE(may_crash("3 members; some had been removed", "members-kept"));
  EXPECT_TRUE(may_crash("3 members; some had been removed", ""));
  EXPECT_FALSE(may_crash("3 members; no member was removed", ""));
}

TEST(FaultEffects, DamagedRecordsAreRead) {
  const Parameters garbage{{"by", "-"}, {"rate", "x"}, {"storm", "?"}, {"unknown", ""}};
  for (const auto& [name, entry] : FaultRegistry::instance().entries())
    for (const Value& hit : {Value("text"), Value::object({{"cut", Value::List{"n1", "n2"}}})}) {
      const FaultEffects effects =
          effects_of({.fault = std::string(name), .kind = "?", .parameters = garbage, .hit = hit});
      EXPECT_FALSE(effects.cut.has_value()) << name;
      EXPECT_EQ(effects.clock_skew.value_or(ClockSkew{}).by, Nanos{0}) << name;
    }
}

TEST(ScenarioTraits, AreReadFromTheScenarioFiles) {
  EXPECT_TRUE(scenario_traits("late-answers").repeat_first);
  EXPECT_FALSE(scenario_traits("lone-leader").repeat_first);
  EXPECT_THROW(parse_traits("repeat_first = 1", "text"), UsageError);
}

}  // namespace
}  // namespace clew
