#include "nemesis/exam/experiment.h"

#define TOML_EXCEPTIONS 1
#define TOML_HEADER_ONLY 0
#include <toml++/toml.h>

#include <algorithm>

#include "harness/error.h"
#include "harness/fault_state/round_step.h"
#include "harness/util/nearest.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/scenarios.h"

namespace clew {
namespace {

std::vector<std::string> texts_in(toml::node_view<const toml::node> node) {
  std::vector<std::string> texts;
  if (const toml::array* list = node.as_array())
    for (const toml::node& text : *list) texts.push_back(text.value_or(std::string()));
  return texts;
}

Experiment read_experiment(const std::string& name) {
  const toml::table file = toml::parse(scenario_text(name));
  const auto table = file["experiment"], observed = table["observed"];
  return {.name = name,
          .order = table["order"].value_or(0),
          .claims = texts_in(table["claims"]),
          .needs = texts_in(table["needs"]),
          .unless = table["unless"].value_or(std::string()),
          .each = table["each"].value_or(std::string()),
          .times = table["times"].value_or(1),
          .times_in_small_cluster = table["times-in-small-cluster"].value_or(1),
          .is_quick = table["quick"].value_or(false),
          .observed = {texts_in(observed["effect"]), texts_in(observed["until"]),
                       texts_in(observed["heal"]), texts_in(observed["offered"]),
                       texts_in(observed["unwanted"])}};
}

std::string why_no_effect(const FaultRecord& step) {
  if (!step.error.empty()) return step.id + " " + step.error;
  return step.id + " took no effect" + (step.evidence.empty() ? "" : ": " + step.evidence);
}

std::string why_no_heal(const FaultRecord& step) {
  return step.id + " " + (step.error.empty() ? "was not seen to heal" : step.error);
}

}  // namespace

const std::vector<Experiment>& experiments() {
  static const std::vector<Experiment> all = [] {
    std::vector<Experiment> read;
    for (const std::string& name : experiment_names()) read.push_back(read_experiment(name));
    std::ranges::stable_sort(read, {}, &Experiment::order);
    return read;
  }();
  return all;
}

const Experiment& experiment_named(const std::string& name) {
  const auto found = std::ranges::find(experiments(), name, &Experiment::name);
  if (found == experiments().end()) throw HarnessError("there is no experiment " + name);
  return *found;
}

std::optional<Miss> miss_of(const Experiment& experiment, const std::vector<FaultRecord>& round) {
  const Experiment::Observed& observed = experiment.observed;
  std::optional<Miss> withheld;
  for (const auto* ids : {&observed.heal, &observed.until, &observed.effect, &observed.offered})
    for (const std::string& id : *ids) {
      const auto step =
          std::ranges::find(round, id, [](const auto& it) { return step_of(it).step; });
      if (step == round.end()) return Miss{"the round has no step " + id};
      if (!step->verified && ids != &observed.offered) return Miss{why_no_effect(*step)};
      if (!step->verified && !withheld) withheld = {why_no_effect(*step), true};
      if (ids == &observed.until && !step->saw_until)
        return Miss{step->id + " ended before " + sentence_of(step->until)};
      if (ids == &observed.heal && !step->verified_healed) return Miss{why_no_heal(*step)};
    }
  for (const FaultRecord& step : round)
    if (!withheld && step.verified && contains(observed.unwanted, step_of(step).step))
      return Miss{.why = step.id + " spoiled the round", .is_spoiled = true};
  return withheld;
}

}  // namespace clew
