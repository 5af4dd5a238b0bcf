#include "harness/campaigns/explore/subject.h"

#include <algorithm>
#include <cmath>
#include <numbers>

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
#include "workloads/fit.h"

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
  if (const std::string limits = sim::limits_without_namespaces(); !limits.empty())
    std::fprintf(stderr,
                 "clew: namespaces are not allowed here, so %s; %s doctor says how to get them\n",
                 limits.c_str(), program_.c_str());
  system_ = prepared_system(test_, voice);
  sizes_.push_back({test_, palette_for(test_, *system_)});
  add_variants();
}

// Nothing if the system, or an option that was given, does not go with it.
std::optional<Subject::Variant> Subject::variant_with(std::size_t nodes,
                                                      const std::string& workload) const try {
  RunCommand command(test_);
  if (nodes != test_.nodes.size()) command.set("nodes", std::to_string(nodes));
  const TestArguments test = command.set("workload", workload).parse();
  Palette palette = palette_for(test, *system_);
  if (nodes < test_.nodes.size())
    std::erase_if(palette.scenarios,
                  [&](const auto& it) { return nodes < 3 || aims_at_two_nodes(it); });
  if (palette.faults.empty() && palette.scenarios.empty()) return std::nullopt;
  return Variant{test, std::move(palette)};
} catch (const UsageError&) { return std::nullopt; }

void Subject::add_variants() {
  const bool is_consensus = sizes_.front().palette.has_leader && !system_->promise(true).weaker();
  for (const std::size_t nodes : {4U, 3U, 2U, 1U}) {
    if (nodes >= test_.nodes.size() || !is_open("nodes") || !is_open("nodes-file")) continue;
    if (nodes < 3 && (!is_consensus || !is_open("nemesis") || system_->facts().witnesses > 0))
      continue;
    std::vector<Variant>& variants = nodes < 3 ? tiny_ : sizes_;
    if (auto fewer = variant_with(nodes, test_.workload))
      variants.insert(variants.begin(), *std::move(fewer));
  }
  // A known bug would come back under another workload, and another name.
  if (!is_open("workload") || !is_consensus ||
      std::ranges::any_of(known_issues_for(test_), [&](const KnownIssue& it) {
        return it.text.empty() || it.fingerprint.find(test_.workload) != std::string::npos;
      }))
    return;
  for (const std::string& name : fitting_workloads(*system_))
    if (name != test_.workload && std::ranges::count(tuning::undrawn_workloads, name) == 0)
      if (auto other = variant_with(sizes_.front().test.nodes.size(), name))
        workloads_.push_back(*std::move(other));
}

// The option that gives the plan a size or a workload that the system may not support.
std::string Subject::unusual_option(const RunPlan& plan) const {
  if (plan.options.contains("workload")) return "workload";
  const bool is_tiny = plan.options.contains("nodes") &&
                       plan.number("nodes") < std::ssize(sizes_.front().test.nodes);
  return is_tiny ? "nodes" : "";
}

bool Subject::may_be_unsupported(const RunPlan& plan) const {
  const std::string option = unusual_option(plan);
  return !option.empty() && !started_.contains({option, plan.options.at(option)});
}

std::optional<Untested> Subject::see_start(const RunPlan& plan, const ChildRun& run) {
  if (!may_be_unsupported(plan)) return std::nullopt;
  const std::string option = unusual_option(plan), value = plan.options.at(option);
  if (run.results) started_.emplace(option, value);
  if (run.outcome != ChildOutcome::not_started) return std::nullopt;
  std::erase_if(option == "workload" ? workloads_ : tiny_, [&](const Variant& it) {
    return value ==
           (option == "workload" ? it.test.workload : std::to_string(it.test.nodes.size()));
  });
  return Untested{"--" + option + " " + value, "it did not start: " + run.message};
}

bool Subject::is_open(const std::string& option) const {
  if (option == "nodes" && test_.has_default_nodes) return true;
  const auto row = std::ranges::find(test_.rows, option, &OptionRow::name);
  return row != test_.rows.end() && row->values.empty();
}

void Subject::set(RunPlan& plan, const std::string& option, std::string value) const {
  if (is_open(option)) plan.options[option] = std::move(value);
}

bool Subject::is_due(std::uint64_t seed, std::size_t number) const {
  return draw_style(seed) ==
         style_for(std::fmod(static_cast<double>(number) * std::numbers::phi, 1));
}

RunStyle Subject::draw_style(std::uint64_t seed) const {
  return style_for(Rng::stream(seed, "density").unit());
}

RunStyle Subject::style_for(double lot) const {
  const Palette& palette = sizes_.front().palette;
  const RunStyle usual = !palette.deposing.empty()                 ? RunStyle::dense
                         : palette.has_leader && palette.may_flood ? RunStyle::upkeep
                                                                   : RunStyle::mixed;
  if (lot < tuning::dense_runs) return usual;
  if (lot < tuning::dense_runs + tuning::upkeep_runs)
    return palette.may_flood ? RunStyle::upkeep : usual;
  if (lot < 1 - tuning::tiny_runs) return RunStyle::mixed;
  return tiny_.empty() ? usual : RunStyle::tiny;
}

const Subject::Variant& Subject::draw_variant(std::uint64_t seed) const {
  const RunStyle style = draw_style(seed);
  Rng rng = Rng::stream(seed, "nodes");
  if (style == RunStyle::tiny) return rng.chance(tuning::two_nodes) ? tiny_.back() : tiny_.front();
  if (style != RunStyle::mixed && !workloads_.empty() && rng.chance(tuning::other_workloads)) {
    for (const Variant& it : workloads_)
      if (it.test.workload == tuning::favoured_workload && rng.chance(0.5)) return it;
    return rng.pick(workloads_);
  }
  if (style == RunStyle::dense || (style == RunStyle::upkeep && rng.chance(0.5)))
    return sizes_.front();
  if (rng.chance(tuning::five_nodes)) return sizes_.back();
  return sizes_[rng.chance(tuning::four_nodes) ? sizes_.size() / 2 : 0];
}

bool Subject::can_play(const Palette& palette, const std::vector<FaultRecord>& schedule) const {
  return std::ranges::none_of(schedule, [&](const FaultRecord& step) {
    const auto is_missing = [&](const std::string& node) {
      return !contains(palette.nodes, node) && TargetParts(step.target).has(node);
    };
    const std::string name = step_of(step).scenario;
    const FaultEffects effects = effects_of(step);
    return std::ranges::any_of(test_.nodes, is_missing) ||
           (effects.pauses_writes && !palette.may_idle) ||
           (step.fault == "ask" && !palette.may_ask) ||
           (palette.nodes.size() < 3 && name != "crashes" && name != "administration") ||
           (palette.nodes.size() < 3 && (effects.changes_membership || step.fault == "elect")) ||
           (contains(sizes_.back().palette.scenarios, name) && !contains(palette.scenarios, name));
  });
}

Nanos Subject::next_length(Nanos election) {
  const double length = std::min(tuning::shortest_run + drawn_++, tuning::longest_run);
  return is_open("time-limit") ? in_elections(length, election) : test_.time_limit;
}

RunPlan Subject::plan_for(const Variant& variant, std::vector<FaultRecord> schedule,
                          const ScheduleSetting& rounds, std::uint64_t seed) const {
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
  if (rounds.style != RunStyle::contended) {
    set(plan, "latency", up_to(tuning::most_latency));
    if (rng.chance(0.5)) set(plan, "fsync-time", up_to(tuning::slowest_fsync));
  }
  if (variant.test.workload != test_.workload) set(plan, "workload", variant.test.workload);
  draw_load(plan, rounds, rng);
  std::erase_if(plan.options, [&](const auto& it) {
    return std::ranges::count(variant.test.rows, it.first, &OptionRow::name) == 0;
  });
  // A size or a workload must first have started without them.
  if (!may_be_unsupported(plan) && is_open("nemesis") && rounds.palette.keeps_writes &&
      rng.chance(tuning::start_faults))
    set(plan, "start-faults", "true");
  return plan;
}

RunPlan Subject::first_run(Nanos guess, std::uint64_t seed) {
  const Palette& palette = sizes_.front().palette;
  const ScheduleSetting rounds{
      palette, guess,  next_length(guess),
      seed,    &deck_, palette.deposing.empty() ? RunStyle::mixed : RunStyle::dense};
  RunPlan plan = plan_for(sizes_.front(), draw_rounds(rounds), rounds, seed);
  plan.options.erase("start-faults");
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

void Subject::allow_code_stalls(std::uint64_t seed) {
  if (std::ranges::count(sizes_.front().palette.slowing, "stall", &FaultSpec::fault) > 0)
    slices_.emplace(seed);
}

RunPlan Subject::draw(Nanos election, std::uint64_t seed, const Repeats& repeats,
                      const Costs& costs, Nanos time_left) {
  contention_owed_ += slices_ ? tuning::contended_runs : 0;
  const bool is_contended = contention_owed_ >= 1;
  contention_owed_ -= is_contended ? 1 : 0;
  const Variant& variant = is_contended ? sizes_.front() : draw_variant(seed);
  const RunStyle style = is_contended ? RunStyle::contended : draw_style(seed);
  Nanos length = next_length(election);
  if (style == RunStyle::dense && is_open("time-limit"))
    length = in_elections(tuning::dense_length, length);
  if (costs.start() > 0 && is_open("time-limit"))  // Other styles cost twice as much.
    length = costs.length_within(time_left) /
             (style == RunStyle::dense || sizes_.front().palette.deposing.empty() ? 1 : 2);
  const bool has_stalls =
      is_contended || Rng::stream(seed, "rare stalls").chance(tuning::rare_stall_runs);
  const ScheduleSetting rounds{variant.palette,
                               election,
                               length,
                               seed,
                               &deck_,
                               style,
                               costs.start(),
                               &repeats,
                               slices_ && has_stalls ? &*slices_ : nullptr};
  return plan_for(variant, draw_rounds(rounds), rounds, seed);
}

RunPlan Subject::vary(const RunPlan& earlier, Nanos moment, Nanos election, std::uint64_t seed) {
  if (moment >= earlier.time_limit)
    moment = in_elections(Rng::stream(seed, "variation").unit(), earlier.time_limit);
  moment = std::min(moment, in_elections(tuning::longest_run, election));
  // A corpus may be of a release whose seeds drew other clusters.
  const Variant& drawn = draw_variant(earlier.seed);
  const Variant& variant = can_play(drawn.palette, earlier.schedule) ? drawn : sizes_.back();
  const ScheduleSetting rounds{variant.palette,
                               election,
                               moment + in_elections(tuning::shortest_run / 2, election),
                               seed,
                               &deck_,
                               draw_style(earlier.seed)};
  return plan_for(variant, redraw_rounds(earlier.schedule, moment, rounds), rounds, earlier.seed);
}

std::string Subject::title() const {
  return title_of(test_.system) + " " + test_.workload +
         (is_open("nodes") ? "" : " --nodes " + std::to_string(test_.nodes.size())) +
         (is_open("nemesis") ? "" : " --nemesis " + test_.nemesis);
}

void Subject::draw_load(RunPlan& plan, const ScheduleSetting& rounds, Rng& rng) const {
  const bool is_contended = rounds.style == RunStyle::contended;
  const auto time_between = [&](double low, double high) {
    return milliseconds_text(in_elections(log_uniform(low, high, rng), rounds.election));
  };
  const double rate = log_uniform(tuning::lightest_load, tuning::heaviest_load, rng) /
                      std::chrono::duration<double>(rounds.election).count();
  set(plan, "rate", decimal(std::max(rate, is_contended ? tuning::contended_rate : 0.1), 1));
  set(plan, "bursts", time_between(tuning::longest_moment, 1));
  // An impatient client reaches a new leader soon, and a patient one gets late responses.
  const bool is_patient = rng.chance(tuning::patient_runs);
  if (is_patient) set(plan, "patient-writers", "1");
  set(plan, "op-timeout",
      time_between(tuning::longest_fault,
                   (rounds.style == RunStyle::upkeep ? 3 : 2) * tuning::longest_fault));
  set(plan, "read-timeout", time_between(tuning::longest_moment, tuning::longest_fault));
  if (test_.workload == "register" && !plan.options.contains("workload")) {
    // With more keys, a write that was lost or refused is read before the next one covers it.
    set(plan, "keys",
        rng.pick(rounds.style == RunStyle::upkeep ? Words{"2", "4", "6"} : Words{"1", "2", "3"}));
    if (is_contended && rng.chance(tuning::single_key)) {
      set(plan, "keys", "1");
      set(plan, "cold-keys", "0");
    }
    set(plan, "mix",
        rng.pick(contains(system_->speaks(), "cas") ? Words{"2:2:1", "1:3:1"}
                                                    : Words{"2:3:0", "1:4:0"}));
    if ((rounds.style != RunStyle::mixed || !rng.chance(tuning::large_values)) &&
        std::ranges::none_of(plan.schedule,
                             [](const auto& it) { return effects_of(it).writes_large_values; }))
      set(plan, "largest-value", "1");
    if (rounds.style != RunStyle::dense && rng.chance(tuning::all_operations) &&
        !system_->promise(true).weaker())
      set(plan, "operations", "all");
  }
  // A node has a reader and a writer besides the patient one. Further operations bring their own.
  if (!plan.options.contains("operations") && is_open("operations"))
    set(plan, "concurrency",
        std::to_string((is_contended ? 5
                        : is_patient ? 3
                                     : 2) *
                       std::ssize(rounds.palette.nodes)));
}

std::string Subject::command(const RunPlan& plan, const std::filesystem::path& schedule) const {
  return shell_command(plan_command(program_, test_, plan, schedule));
}

}  // namespace clew::explore
