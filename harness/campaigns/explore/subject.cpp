#include "harness/campaigns/explore/subject.h"

#include <algorithm>

#include "harness/campaigns/explore/chains.h"
#include "harness/campaigns/explore/tuning.h"
#include "harness/checks/check.h"
#include "harness/cli/options/masked_options.h"
#include "harness/cli/shell.h"
#include "harness/cli/test_runs.h"
#include "harness/error.h"
#include "harness/run/server_settings.h"
#include "harness/sim/simulation.h"
#include "harness/systems/described/described_system.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "nemesis/planner/tuning.h"
#include "reports/wording.h"

namespace clew::explore {
namespace {

using Words = std::vector<std::string>;

std::string milliseconds_text(Nanos time) {
  return std::to_string(std::chrono::ceil<std::chrono::milliseconds>(time).count()) + "ms";
}

std::string option_in(const std::string& word) { return word.substr(2, word.find('=') - 2); }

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

}  // namespace

Subject::Subject(Words words, const Voice& voice)
    : program_(program_word(words)), test_(parse_simulated(words)) {
  refuse_options_of_single_runs(test_);
  check_tests(test_, 0);
  if (const std::string why = sim::why_no_simulation(); !why.empty())
    throw EnvironmentError("cannot simulate here: " + why);
  system_ = prepared_system(test_, voice);
  palettes_.push_back(palette_for(test_, *system_));
  deck_ = ScenarioDeck(palettes_.back().steered_scenarios);
  if (!is_open("nodes") || !is_open("nodes-file") || test_.nodes.size() <= 3) return;
  try {
    palettes_.insert(palettes_.begin(),
                     palette_for(parse_simulated(std::move(words), {"--nodes=3"}), *system_));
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

RunPlan Subject::draw(Nanos election, std::uint64_t seed) {
  Rng rng = Rng::stream(seed, "run plan");
  const Palette& palette = palette_of(rng);
  RunPlan plan = begin_plan(palette, seed);
  plan.time_limit =
      is_open("time-limit")
          ? in_elections(log_uniform(tuning::shortest_run, tuning::longest_run, rng), election)
          : test_.time_limit;
  plan.schedule = draw_chains(palette, election, plan.time_limit, seed);
  draw_settings(plan);
  draw_load(plan, palette, election, rng);
  return plan;
}

std::optional<RunPlan> Subject::draw_steered(Nanos election, std::uint64_t seed) {
  if (deck_.is_empty()) return std::nullopt;
  Rng rng = Rng::stream(seed, "steered plan");
  const ScenarioDeck::Hand hand = deck_.deal(rng);
  const bool fits_fewest = std::ranges::all_of(hand.names, [this](const std::string& name) {
    return contains(palettes_.front().steered_scenarios, name);
  });
  RunPlan plan = begin_plan(
      fits_fewest && !rng.chance(tuning::steered_five_nodes) ? palettes_.front() : palettes_.back(),
      seed);
  plan.scenarios = hand.names;
  plan.time_limit =
      is_open("time-limit")
          ? in_elections(hand.elections, std::max<Nanos>(election, planning::usual_election))
          : test_.time_limit;
  draw_settings(plan);
  set(plan, "rate",
      decimal(tuning::steered_load / std::chrono::duration<double>(election).count(), 1));
  set(plan, "bursts", milliseconds_text(in_elections(tuning::least_burst_gap, election)));
  if (test_.workload == "register" && !system_->promise(true).weaker())
    set(plan, "operations", rng.chance(0.5) ? "all" : "none");
  return plan;
}

void Subject::draw_settings(RunPlan& plan) {
  if (const Words settings = choose_server_settings(*system_, test_, plan.seed); !settings.empty())
    set(plan, "initial-settings", join(settings, " "));
}

const Palette& Subject::palette_of(Rng& rng) const {
  return rng.chance(tuning::five_nodes) ? palettes_.back() : palettes_.front();
}

RunPlan Subject::vary(const RunPlan& earlier, Nanos moment, Nanos election, std::uint64_t seed) {
  RunPlan plan = draw(election, earlier.seed);
  Rng same = Rng::stream(earlier.seed, "run plan"), rng = Rng::stream(seed, "variation");
  if (moment >= earlier.time_limit) moment = in_elections(rng.unit(), earlier.time_limit);
  moment = std::max<Nanos>(
      Nanos{0},
      std::chrono::floor<std::chrono::microseconds>(moment) -
          in_elections(log_uniform(tuning::shortest_delay, tuning::longest_delay, rng), election));
  if (is_open("time-limit"))
    plan.time_limit = std::min(moment + in_elections(tuning::shortest_run, election),
                               in_elections(2 * tuning::longest_run, election));
  plan.schedule =
      redraw_chains(earlier.schedule, moment, palette_of(same), election, plan.time_limit, seed);
  return plan;
}

std::string Subject::title() const {
  return title_of(test_.system) + " " + test_.workload +
         (is_open("nodes") ? "" : " --nodes " + std::to_string(test_.nodes.size())) +
         (is_open("nemesis") ? "" : " --nemesis " + test_.nemesis);
}

void Subject::draw_load(RunPlan& plan, const Palette& palette, Nanos election, Rng& rng) const {
  const auto time_between = [&](double low, double high) {
    return milliseconds_text(in_elections(log_uniform(low, high, rng), election));
  };
  const double rate = log_uniform(tuning::lightest_load, tuning::heaviest_load, rng) /
                      std::chrono::duration<double>(election).count();
  set(plan, "rate", decimal(std::max(rate, 0.1), 1));
  set(plan, "bursts", time_between(tuning::least_burst_gap, tuning::most_burst_gap));
  set(plan, "op-timeout", time_between(tuning::least_timeout, tuning::most_timeout));
  set(plan, "read-timeout", time_between(tuning::least_timeout / 2, tuning::most_timeout));
  if (test_.workload == "register") {
    set(plan, "keys", rng.pick(Words{"1", "2", "5"}));
    set(plan, "mix", rng.pick(Words{"2:2:1", "2:2:1", "6:1:1", "1:3:1"}));
    if (!rng.chance(tuning::large_values)) set(plan, "largest-value", "1");
    if (rng.chance(tuning::all_operations) && !system_->promise(true).weaker())
      set(plan, "operations", "all");
  }
  // Further operations bring their own clients.
  if (!plan.options.contains("operations") && is_open("operations"))
    set(plan, "concurrency", std::to_string(rng.between(2, 4) * std::ssize(palette.nodes)));
}

Words Subject::words(const RunPlan& plan, const std::filesystem::path& schedule) const {
  Words words{test_.asked_system()};
  std::map<std::string, std::string> added = plan.options;
  added.insert({{"time-limit", milliseconds_text(plan.time_limit)},
                {"seed", std::to_string(plan.seed)},
                {"cluster", "sim"}});
  if (!plan.scenarios.empty())
    added["nemesis"] = "scenario:" + join(plan.scenarios, ",scenario:");
  else if (plan.schedule.empty())
    added["nemesis"] = "none";
  else
    added["schedule"] = schedule.string();
  for (const std::string& word : test_.given)
    if (const std::string name = option_in(word);
        !added.contains(name) && name != "nemesis" && name != "fail-fast")
      words.push_back(word);
  for (const auto& [option, value] : added) words.push_back("--" + option + "=" + value);
  if (test_.expect != "promised") words.emplace_back("--fail-fast");
  return words;
}

std::string Subject::command(const RunPlan& plan, const std::filesystem::path& schedule) const {
  Words all = words(plan, schedule);
  all.insert(all.begin(), {program_, "test"});
  return shell_command(OptionMasker(shell_command(all)).words(all, test_));
}

}  // namespace clew::explore
