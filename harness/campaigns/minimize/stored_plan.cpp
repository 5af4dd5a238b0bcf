#include "harness/campaigns/minimize/stored_plan.h"

#include "harness/io/json_fields.h"
#include "nemesis/schedule/schedule_file.h"

namespace clew {

void fields(JsonFields& json, StoredPlan& it) {
  json("seed", it.seed)("options", it.options)("schedule", it.schedule);
  json("time_limit_ns", it.time_limit)("fails_fast", it.fails_fast);
}

StoredPlan StoredPlan::of(const RunPlan& plan) {
  StoredPlan kept{plan.seed, {}, schedule_to_toml(plan.schedule), plan.time_limit, plan.fails_fast};
  for (const auto& [name, value] : plan.options) kept.options.push_back(name + "=" + value);
  return kept;
}

RunPlan StoredPlan::parse(const std::vector<std::string>& nodes) const {
  RunPlan plan{.seed = seed, .time_limit = time_limit, .fails_fast = fails_fast};
  if (!schedule.empty()) plan.schedule = parse_schedule(schedule, "its schedule", nodes);
  for (const std::string& option : options)
    plan.options[option.substr(0, option.find('='))] = option.substr(option.find('=') + 1);
  return plan;
}

}  // namespace clew
