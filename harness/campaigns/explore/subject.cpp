#include "harness/campaigns/explore/subject.h"

#include <algorithm>

#include "harness/campaigns/explore/schedules.h"
#include "harness/campaigns/explore/tuning.h"
#include "harness/checks/check.h"
#include "harness/cli/shell.h"
#include "harness/cli/test_runs.h"
#include "harness/error.h"
#include "harness/run/server_settings.h"
#include "harness/sim/simulation.h"
#include "harness/systems/described/described_system.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "nemesis/schedule/optional_steps.h"
#include "reports/wording.h"

namespace clew::explore {
namespace {

using Words = std::vector<std::string>;

void refuse_options_of_single_runs(const TestArguments& test) {
  for (const char* option : {"schedule", "nemesis-interval", "test-count", "dry-run", "gate",
                             "on-finish", "keep", "keep-failures", "ci"})
    for (const OptionRow& row : test.rows)
      if (row.name == option && !row.values.empty())
        throw UsageError("--" + row.name + " is for clew test, not for a search; leave it out");
}

TestArguments parse_simulated(Words words, const Words& more = {}) {
  if (std::ranges::any_of(words, [](const auto& word) { return word.starts_with("--cluster"); }))
    throw UsageError("--cluster: a search is always simulated; leave it out");
  words.insert(words.end(), more.begin(), more.end());
  words.emplace_back("--cluster=sim");
  return parse_test(std::move(words));
}

// It is written for a cluster in which two nodes are a minority.
bool aims_at_two_nodes(const std::string& scenario) {
  return std::ranges::any_of(required_steps(scenario), [](const FaultRecord& step) {
    return step.target.find('+') != std::string::npos;
  });
}

}  // namespace

Subject::Subject(const Words& words, const Voice& voice)
    : program_(program_word(words)), test_(parse_simulated(words)) {
  refuse_options_of_single_runs(test_);
  check_tests(test_, 0);
  if (const std::string why = sim::why_no_simulation(); !why.empty())
    throw EnvironmentError("cannot simulate here: " + why);
  system_ = prepared_system(test_, voice);
  palettes_.push_back(palette_for(test_, *system_));
  if (!is_open("nodes") || !is_open("nodes-file")) return;
  for (const std::size_t nodes : {4U, 3U}) try {
      if (nodes >= test_.nodes.size()) continue;
      Palette fewer =
          palette_for(parse_simulated(words, {"--nodes=" + std::to_string(nodes)}), *system_);
      std::erase_if(fewer.scenarios, aims_at_two_nodes);
      if (!fewer.faults.empty() || !fewer.scenarios.empty())
        palettes_.insert(palettes_.begin(), std::move(fewer));
    } catch (const UsageError&) {}  // The system, or a fault that was named, needs more.
}

bool Subject::is_open(const std::string& option) const {
  const auto row = std::ranges::find(test_.rows, option, &OptionRow::name);
  return row != test_.rows.end() && row->values.empty();
}

void Subject::set(RunPlan& plan, const std::string& option, std::string value) const {
  if (is_open(option)) plan.options[option] = std::move(value);
}

// With a schedule, clew test would take the lab's timers and leave the Raft messages unchecked.
RunPlan Subject::begin_plan(const Palette& palette, std::uint64_t seed) const {
  RunPlan plan{.seed = seed};
  if (is_open("nodes-file")) set(plan, "nodes", std::to_string(palette.nodes.size()));
  const auto timers = system_->facts().stock_timers;
  if (std::ranges::all_of(timers, [&](const auto& timer) { return is_open(timer.first); }))
    plan.options.insert(timers.begin(), timers.end());
  if (system_->promise(true).level != Guaranteed::lost_writes)
    for (const auto& [name, option] : check_options())
      if (!option.needs_lab_disks) set(plan, name, "on");
  return plan;
}

RunPlan Subject::calibration(Nanos limit, std::uint64_t seed) const {
  constexpr Nanos margin = std::chrono::milliseconds(300);
  const Palette& palette = palettes_.front();
  RunPlan plan = begin_plan(palette, seed);
  set(plan, "rate", "30");
  set(plan, "op-timeout", "200ms");
  plan.time_limit = limit + 2 * margin;
  if (palette.nodes.size() > 2)
    plan.schedule = {{.id = "partition#1",
                      .fault = "partition",
                      .target = palette.has_leader ? "leader" : "one",
                      .planned = margin,
                      .planned_heal = margin + limit}};
  return plan;
}

Subject::World Subject::draw_world(Nanos election, std::uint64_t seed) {
  Rng rng = Rng::stream(seed, "run plan");
  const bool wants_scenarios = rng.chance(tuning::with_scenarios);
  const Palette& palette =
      rng.chance(wants_scenarios ? tuning::five_nodes_for_scenarios : tuning::five_nodes)
          ? palettes_.back()
          : palettes_[rng.chance(tuning::four_nodes) ? palettes_.size() / 2 : 0];
  World world{palette, palette.faults.empty() || (wants_scenarios && !palette.scenarios.empty()),
              begin_plan(palette, seed)};
  RunPlan& plan = world.plan;
  set(plan, "rounds", "true");
  if (const Words settings = choose_server_settings(*system_, test_, seed); !settings.empty())
    set(plan, "initial-settings", join(settings, " "));
  // Clients and checks have timeouts that do not grow with a slow election.
  const Nanos unit = std::min<Nanos>(election, std::chrono::seconds(1));
  for (const tuning::Slowness& it : tuning::slownesses)
    if (rng.chance(it.chance))
      set(plan, it.option,
          milliseconds_text(in_elections(log_uniform(it.least, it.most, rng), unit)));
  draw_load(world, election, rng);
  return world;
}

// The load ends with the last round, so only a cluster that is stuck takes this long.
Nanos Subject::time_limit_for(Nanos length) const {
  return is_open("time-limit") ? 2 * length + std::chrono::seconds(15) : test_.time_limit;
}

RunPlan Subject::draw(Nanos election, std::uint64_t seed) {
  World world = draw_world(election, seed);
  Rng rng = Rng::stream(seed, "length");
  election = in_elections(log_uniform(1, tuning::election_error, rng), election);
  const Nanos length =
      is_open("time-limit")
          ? in_elections(log_uniform(tuning::shortest_run, tuning::longest_run, rng), election)
          : test_.time_limit;
  world.plan.time_limit = time_limit_for(length);
  world.plan.schedule =
      draw_rounds({world.palette, election, length, seed, world.has_scenarios ? &deck_ : nullptr});
  return world.plan;
}

RunPlan Subject::vary(const RunPlan& earlier, Nanos moment, Nanos election, std::uint64_t seed) {
  World world = draw_world(election, earlier.seed);
  if (moment >= earlier.time_limit)
    moment = in_elections(Rng::stream(seed, "variation").unit(), earlier.time_limit);
  moment = std::min(moment, in_elections(tuning::longest_run, election));
  const Nanos length = moment + in_elections(tuning::shortest_run / 2, election);
  world.plan.time_limit = time_limit_for(length);
  world.plan.schedule = redraw_rounds(
      earlier.schedule, moment,
      {world.palette, election, length, seed, world.palette.faults.empty() ? &deck_ : nullptr});
  return world.plan;
}

std::string Subject::title() const {
  return title_of(test_.system) + " " + test_.workload +
         (is_open("nodes") ? "" : " --nodes " + std::to_string(test_.nodes.size())) +
         (is_open("nemesis") ? "" : " --nemesis " + test_.nemesis);
}

void Subject::draw_load(World& world, Nanos election, Rng& rng) const {
  RunPlan& plan = world.plan;
  const auto time_between = [&](double low, double high) {
    return milliseconds_text(in_elections(log_uniform(low, high, rng), election));
  };
  const double rate =
      log_uniform(world.has_scenarios ? tuning::lightest_scenario_load : tuning::lightest_load,
                  tuning::heaviest_load, rng) /
      std::chrono::duration<double>(election).count();
  set(plan, "rate", decimal(std::max(rate, 0.1), 1));
  set(plan, "bursts", time_between(tuning::least_burst_gap, tuning::most_burst_gap));
  const bool is_patient = rng.chance(tuning::patient_clients);
  set(plan, "op-timeout",
      is_patient ? time_between(tuning::longest_fault, tuning::most_timeout)
                 : time_between(tuning::least_timeout, 1));
  if (is_patient) set(plan, "patient-writers", rng.pick(Words{"1", "2"}));
  set(plan, "read-timeout", time_between(tuning::least_timeout, tuning::most_timeout));
  if (test_.workload == "register") {
    set(plan, "keys", rng.pick(Words{"1", "2", "5"}));
    set(plan, "mix",
        rng.pick(contains(system_->speaks(), "cas") ? Words{"2:2:1", "2:2:1", "6:1:1", "1:3:1"}
                                                    : Words{"2:3:0", "2:3:0", "6:2:0", "1:4:0"}));
    if (!world.has_scenarios && !rng.chance(tuning::large_values)) set(plan, "largest-value", "1");
    if (rng.chance(tuning::all_operations) && !system_->promise(true).weaker())
      set(plan, "operations", "all");
  }
  // Further operations bring their own clients.
  if (!plan.options.contains("operations") && is_open("operations"))
    set(plan, "concurrency",
        std::to_string((rng.between(2, 3) + (is_patient ? 2 : 0)) *
                       std::ssize(world.palette.nodes)));
}

std::string Subject::command(const RunPlan& plan, const std::filesystem::path& schedule) const {
  return shell_command(plan_command(program_, test_, plan, schedule));
}

}  // namespace clew::explore
