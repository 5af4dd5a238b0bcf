#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/campaigns/explore/palette.h"
#include "harness/campaigns/explore/scenario_deck.h"
#include "harness/campaigns/minimize/run_plan.h"
#include "harness/cli/voice.h"
#include "harness/rng.h"

namespace clew::explore {

// The system that is searched, with the options that the user gave. They hold in every run, and
// the seed draws the rest.
class Subject {
 public:
  // `words`: a command line of clew test. Fetches the servers. Throws UsageError and
  // EnvironmentError.
  Subject(const std::vector<std::string>& words, const Voice& voice);

  const TestArguments& test() const { return test_; }
  std::string version() const { return system_->version(); }

  // A run whose longest outage is an election, if one ends within `limit`.
  RunPlan calibration(Nanos limit, std::uint64_t seed) const;
  RunPlan draw(Nanos election, std::uint64_t seed);
  // The same cluster, load and faults up to just before `moment`, and other faults from there on.
  RunPlan vary(const RunPlan& earlier, Nanos moment, Nanos election, std::uint64_t seed);
  // What decides whether a plan fits. The version does not, so a corpus outlives a release.
  std::string title() const;

  // The whole command as it is shown, without credentials.
  std::string command(const RunPlan& plan, const std::filesystem::path& schedule) const;

 private:
  bool is_open(const std::string& option) const;
  void set(RunPlan& plan, const std::string& option, std::string value) const;
  // All of a run but its faults.
  struct World {
    const Palette& palette;
    bool has_scenarios = false;
    RunPlan plan{};
  };

  World draw_world(Nanos election, std::uint64_t seed);
  Nanos time_limit_for(Nanos length) const;
  RunPlan begin_plan(const Palette& palette, std::uint64_t seed) const;
  void draw_load(World& world, Nanos election, Rng& rng) const;

  const std::string program_;
  TestArguments test_;
  std::unique_ptr<System> system_{};
  ScenarioDeck deck_;
  std::vector<Palette> palettes_{};  // By the number of nodes, the fewest first.
};

}  // namespace clew::explore
