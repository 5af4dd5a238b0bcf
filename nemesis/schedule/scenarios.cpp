#include "nemesis/schedule/scenarios.h"

#include <algorithm>
#include <map>
#include <mutex>
#include <string_view>

#include "harness/error.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "nemesis/schedule/schedule_file.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

// Since the beginning of a scenario, where a fault names no `latest`.
constexpr Nanos latest_event = std::chrono::milliseconds(2500);

// The files of ../scenarios, by file name.
const std::map<std::string, std::string_view> scenario_files{
#include "regression_files.inc"
#include "scenario_files.inc"
};
const std::map<std::string, std::string_view> regression_files{
#include "regression_files.inc"
};
const std::map<std::string, std::string_view> experiment_files{
#include "experiment_files.inc"
};

std::vector<std::string> names_in(const std::map<std::string, std::string_view>& files) {
  std::vector<std::string> names;
  for (const auto& [file, text] : files) names.push_back(file.substr(0, file.rfind('.')));
  std::ranges::sort(names);
  return names;
}

}  // namespace

std::string scenario_text(const std::string& name) {
  if (is_experiment(name)) return std::string(experiment_files.at(name + ".toml"));
  const auto scenario = scenario_files.find(name + ".toml");
  if (scenario == scenario_files.end())
    throw UsageError(unknown_name("scenario", name, scenario_names()));
  return std::string(scenario->second);
}

namespace {

struct ParsedScenario {
  ScenarioTraits traits;
  std::vector<FaultRecord> steps;
};

// Planning asks for each scenario many times.
const ParsedScenario& parsed_scenario(const std::string& name) {
  static std::mutex mutex;
  static std::map<std::string, ParsedScenario> parsed;
  const std::lock_guard lock(mutex);
  if (const auto known = parsed.find(name); known != parsed.end()) return known->second;
  const std::string text = scenario_text(name), where = "scenario " + name;
  return parsed[name] = {parse_traits(text, where), parse_schedule(text, where, {})};
}

// "hit:cut" is "hit:lone#2/cut" in a schedule.
void put_behind(const std::string& round, std::string& where) {
  const auto hit = parse_hit_target(where);
  if (hit) where = (hit->others ? "not-hit:" : "hit:") + round + "/" + hit->id;
}

void put_behind(const std::string& round, Trigger& trigger) {
  if (trigger.names_fault()) trigger.match = round + "/" + trigger.match;
  if (!trigger.after.empty()) trigger.after = round + "/" + trigger.after;
  put_behind(round, trigger.node);
}

}  // namespace

std::vector<std::string> scenario_names() { return names_in(scenario_files); }

std::vector<std::string> experiment_names() { return names_in(experiment_files); }

bool is_experiment(const std::string& name) { return experiment_files.contains(name + ".toml"); }

bool is_regression(const std::string& name) { return regression_files.contains(name + ".toml"); }

std::string scenario_summary(const std::string& name) {
  std::vector<std::string> lines;
  for (const std::string& line : split_by(scenario_text(name), "\n")) {
    if (!line.starts_with("# ")) break;
    lines.push_back(line.substr(2));
  }
  return join(lines, " ");
}

ScenarioTraits scenario_traits(const std::string& name) { return parsed_scenario(name).traits; }

std::vector<FaultRecord> scenario_at(const std::string& name, const std::string& round,
                                     Nanos start) {
  std::vector<FaultRecord> faults = parsed_scenario(name).steps;
  for (FaultRecord& fault : faults) {
    fault.id = round + "/" + fault.id;
    put_behind(round, fault.target);
    put_behind(round, fault.on);
    put_behind(round, fault.until);
    fault.planned += start;
    if (fault.planned_heal != never) fault.planned_heal += start;
    if (!fault.on.event.empty())
      fault.latest = start + (fault.latest == never ? latest_event : fault.latest);
  }
  return faults;
}

}  // namespace clew
