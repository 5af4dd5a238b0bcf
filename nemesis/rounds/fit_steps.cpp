#include "nemesis/rounds/fit_steps.h"

#include <algorithm>

#include "harness/fault_state/round_step.h"
#include "nemesis/schedule/optional_steps.h"
#include "nemesis/schedule/plan.h"

namespace clew::rounds {
namespace {

bool has_unmet_need(const FaultRecord& step, const AvailableFaults& available) {
  return std::ranges::any_of(make_fault(step)->needs(),
                             [&](Need need) { return available.unmet_needs.contains(need); });
}

void coarsen(Trigger& it, const AvailableFaults& available) {
  if (it.event == trigger_event::file) it.event = trigger_event::fsync;
  if (it.event == trigger_event::send || (it.is_of_disk() && !available.reports_fsyncs))
    it = {trigger_event::log, ".", it.node, it.after, 1, it.delay};
}

}  // namespace

std::set<std::string> fit_steps(std::vector<FaultRecord>& steps, const AvailableFaults& available) {
  std::set<std::string> omitted = omit_steps(steps, available.omitted_steps);
  std::erase_if(steps, [&](const FaultRecord& step) {
    return round_of(step).empty() && available.dispensed.contains(step.fault);
  });
  if (!available.reports_fsyncs) spare_disks(steps);
  if (!available.has_large_values) spare_large_values(steps);
  if (!available.has_leader) aim_at_no_leader(steps, available.asked);
  for (FaultRecord& step : steps) {
    // A pause with held links is a plain pause where links cannot be held.
    if (has_unmet_need(step, available) && !has_unmet_need({.fault = step.fault}, available))
      step.parameters.clear();
    if (available.has_fine_events) continue;
    coarsen(step.on, available);
    coarsen(step.until, available);
  }
  return omitted;
}

}  // namespace clew::rounds
