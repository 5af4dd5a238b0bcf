#include "harness/campaigns/explore/subject.h"

#include <algorithm>

#include "harness/campaigns/explore/tuning.h"
#include "harness/checks/check.h"
#include "harness/cli/options/run_command.h"
#include "harness/cli/shell.h"
#include "harness/cli/test_runs.h"
#include "harness/error.h"
#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "harness/run/server_settings.h"
#include "harness/sim/simulation.h"
#include "harness/systems/described/described_system.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "nemesis/schedule/optional_steps.h"
#include "nemesis/targets.h"
#include "reports/wording.h"

namespace clew::explore {
namespace {

using Words = std::vector<std::string>;

const std::string measuring_step = "election#0/partition";
constexpr Nanos longest_election = std::chrono::seconds(60);

void refuse_options_of_single_runs(const TestArguments& test) {
  for (const char* option : {"schedule", "nemesis-interval", "test-count", "dry-run", "gate",
                             "on-finish", "keep", "keep-failures", "ci"})
    for (const OptionRow& row : test.rows)
      if (row.name == option && !row.values.empty())
        throw UsageError("--" + row.name + " is for clew test, not for a search; leave it out");
}

TestArguments parse_simulated(Words words) {
  for (const std::string& word : words)
    if (word.starts_with("--") && RunCommand("", {word}).find("cluster") != nullptr)
      throw UsageError("--cluster: a search is always simulated; leave it out");
  words.emplace_back("--cluster=sim");
  return parse_test(std::move(words));
}

// It is written for a cluster in which two nodes are a minority.
bool aims_at_two_nodes(const std::string& scenario) {
  return std::ranges::any_of(required_steps(scenario), [](const FaultRecord& step) {
    const TargetParts target(step.target);
    return target.from.size() > 1 || target.to.size() > 1;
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
          palette_for(RunCommand(test_).set("nodes", std::to_string(nodes)).parse(), *system_);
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

bool Subject::is_dense(std::uint64_t seed) const {
  return !palettes_.front().deposing.empty() &&
         Rng::stream(seed, "density").chance(tuning::dense_runs);
}

const Palette& Subject::draw_palette(std::uint64_t seed) const {
  if (is_dense(seed)) return palettes_.front();
  Rng rng = Rng::stream(seed, "nodes");
  if (rng.chance(tuning::five_nodes)) return palettes_.back();
  return palettes_[rng.chance(tuning::four_nodes) ? palettes_.size() / 2 : 0];
}

bool Subject::can_play(const Palette& palette, const std::vector<FaultRecord>& schedule) const {
  return std::ranges::none_of(schedule, [&](const FaultRecord& step) {
    const auto is_missing = [&](const std::string& node) {
      return !contains(palette.nodes, node) && TargetParts(step.target).has(node);
    };
    const std::string name = step_of(step).scenario;
    return std::ranges::any_of(test_.nodes, is_missing) ||
           (contains(palettes_.back().scenarios, name) && !contains(palette.scenarios, name));
  });
}

Nanos Subject::next_length(Nanos election) {
  const double length = std::min(tuning::shortest_run + drawn_++, tuning::longest_run);
  return is_open("time-limit") ? in_elections(length, election) : test_.time_limit;
}

RunPlan Subject::plan_for(std::vector<FaultRecord> schedule, const ScheduleSetting& rounds,
                          std::uint64_t seed) const {
  // The load ends with the last round, so only a cluster that is stuck takes this long.
  const Nanos limit = 3 * rounds.length + std::chrono::seconds(15);
  RunPlan plan{.seed = seed,
               .schedule = std::move(schedule),
               .time_limit = is_open("time-limit") ? limit : test_.time_limit};
  set(plan, "rounds", "true");
  if (is_open("nodes-file")) set(plan, "nodes", std::to_string(rounds.palette.nodes.size()));
  // With a schedule, clew test would take the lab's timers and leave the Raft messages unchecked.
  const auto timers = system_->facts().stock_timers;
  if (std::ranges::all_of(timers, [&](const auto& timer) { return is_open(timer.first); }))
    plan.options.insert(timers.begin(), timers.end());
  if (system_->promise(true).level != Guaranteed::lost_writes)
    for (const auto& [name, option] : check_options())
      if (!option.needs_lab_disks) set(plan, name, "on");
  if (const Words settings = choose_server_settings(*system_, test_, seed); !settings.empty())
    set(plan, "initial-settings", join(settings, " "));

  Rng rng = Rng::stream(seed, "run plan");
  const auto up_to = [&](double most) {
    // Clients and checks have timeouts that do not grow with a slow election.
    const Nanos unit = std::min<Nanos>(rounds.election, std::chrono::seconds(1));
    return milliseconds_text(in_elections(log_uniform(tuning::least_latency, most, rng), unit));
  };
  set(plan, "latency", up_to(tuning::most_latency));
  if (rng.chance(0.5)) set(plan, "fsync-time", up_to(tuning::slowest_fsync));
  draw_load(plan, rounds, rng);
  return plan;
}

RunPlan Subject::first_run(Nanos guess, std::uint64_t seed) {
  const Palette& palette = palettes_.front();
  const ScheduleSetting rounds{palette, guess,  next_length(guess),
                               seed,    &deck_, !palette.deposing.empty()};
  RunPlan plan = plan_for(draw_rounds(rounds), rounds, seed);
  set(plan, "latency", "3ms");  // The guess may be far too long.
  if (palette.nodes.size() <= 2) return plan;
  // No client may be stuck in a request while the others could serve it.
  set(plan, "read-timeout", "400ms");
  plan.options.erase("patient-writers");
  plan.time_limit += longest_election;
  plan.schedule.insert(
      plan.schedule.begin(),
      {.id = measuring_step,
       .fault = "partition",
       .target = palette.has_leader ? "leader" : "one",
       .planned_heal = longest_election,
       .until = {.event = "ack", .match = "change", .node = "not-hit:" + measuring_step}});
  return plan;
}

std::optional<Nanos> Subject::measured_election(const std::vector<FaultRecord>& played) {
  const auto step = std::ranges::find(played, measuring_step, &FaultRecord::id);
  if (step == played.end()) return Nanos{0};  // So small a cluster has none.
  if (step->applied == never || step->healed - step->applied > longest_election * 9 / 10)
    return std::nullopt;
  return step->healed - step->applied;
}

RunPlan Subject::draw(Nanos election, std::uint64_t seed) {
  const ScheduleSetting rounds{draw_palette(seed), election, next_length(election), seed, &deck_,
                               is_dense(seed)};
  return plan_for(draw_rounds(rounds), rounds, seed);
}

RunPlan Subject::draw_weighed(Nanos election, Nanos length, double start_cost, std::uint64_t seed) {
  if (!is_dense(seed) && !palettes_.front().deposing.empty())
    length /= 2;  // It costs twice as much.
  const ScheduleSetting rounds{draw_palette(seed),
                               election,
                               is_open("time-limit") ? length : test_.time_limit,
                               seed,
                               &deck_,
                               is_dense(seed),
                               start_cost};
  return plan_for(draw_rounds(rounds), rounds, seed);
}

RunPlan Subject::vary(const RunPlan& earlier, Nanos moment, Nanos election, std::uint64_t seed) {
  if (moment >= earlier.time_limit)
    moment = in_elections(Rng::stream(seed, "variation").unit(), earlier.time_limit);
  moment = std::min(moment, in_elections(tuning::longest_run, election));
  // A corpus may be of a release whose seeds drew other clusters.
  const Palette& drawn = draw_palette(earlier.seed);
  const ScheduleSetting rounds{can_play(drawn, earlier.schedule) ? drawn : palettes_.back(),
                               election,
                               moment + in_elections(tuning::shortest_run / 2, election),
                               seed,
                               &deck_,
                               is_dense(earlier.seed)};
  return plan_for(redraw_rounds(earlier.schedule, moment, rounds), rounds, earlier.seed);
}

std::string Subject::title() const {
  return title_of(test_.system) + " " + test_.workload +
         (is_open("nodes") ? "" : " --nodes " + std::to_string(test_.nodes.size())) +
         (is_open("nemesis") ? "" : " --nemesis " + test_.nemesis);
}

void Subject::draw_load(RunPlan& plan, const ScheduleSetting& rounds, Rng& rng) const {
  const auto time_between = [&](double low, double high) {
    return milliseconds_text(in_elections(log_uniform(low, high, rng), rounds.election));
  };
  const double rate = log_uniform(tuning::lightest_load, tuning::heaviest_load, rng) /
                      std::chrono::duration<double>(rounds.election).count();
  set(plan, "rate", decimal(std::max(rate, 0.1), 1));
  set(plan, "bursts", time_between(tuning::longest_moment, 1));
  // An impatient client reaches a new leader soon, and a patient one gets late responses.
  const bool is_patient = rng.chance(0.6);
  if (is_patient) set(plan, "patient-writers", "1");
  set(plan, "op-timeout", time_between(tuning::longest_fault, 2 * tuning::longest_fault));
  set(plan, "read-timeout", time_between(tuning::longest_moment, tuning::longest_fault));
  if (test_.workload == "register") {
    set(plan, "keys", rng.pick(Words{"1", "2", "3"}));
    set(plan, "mix",
        rng.pick(contains(system_->speaks(), "cas") ? Words{"2:2:1", "1:3:1"}
                                                    : Words{"2:3:0", "1:4:0"}));
    if ((rounds.is_dense || !rng.chance(tuning::large_values)) &&
        std::ranges::none_of(plan.schedule,
                             [](const auto& it) { return effects_of(it).writes_large_values; }))
      set(plan, "largest-value", "1");
    if (!rounds.is_dense && rng.chance(tuning::all_operations) && !system_->promise(true).weaker())
      set(plan, "operations", "all");
  }
  // A node has a reader and a writer besides the patient one. Further operations bring their own.
  if (!plan.options.contains("operations") && is_open("operations"))
    set(plan, "concurrency",
        std::to_string((is_patient ? 3 : 2) * std::ssize(rounds.palette.nodes)));
}

std::string Subject::command(const RunPlan& plan, const std::filesystem::path& schedule) const {
  return shell_command(plan_command(program_, test_, plan, schedule));
}

}  // namespace clew::explore
