#include "harness/campaigns/explore/confirm.h"

#include <algorithm>

#include "harness/campaigns/bugs/repetition.h"
#include "harness/campaigns/explore/trial.h"
#include "reports/results/causes.h"
#include "reports/results/later_failures.h"

namespace clew::explore {

void confirm_in_lab(RunLoop& loop, const Subject& subject, RunPlan plan, ExploredFinding& finding) {
  constexpr std::uint64_t lab_runs = 5;
  plan.options["cluster"] = "lab";
  for (const char* simulated : {"latency", "fsync-time"}) plan.options.erase(simulated);
  const auto is_hit = [&](const Results& it) { return fail_alike(finding.results, it); };
  Verification in_lab({}, lab_runs, Verification::Goal::rate);
  repeat(loop,
         {.seed_of = [&](std::uint64_t number) { return plan.seed + number; },
          .run = [&](std::uint64_t number, const std::stop_token& done) -> ChildRun {
            RunPlan own = plan;
            own.seed += number;
            return run_trial(subject, own, Deadline::max(), done);
          },
          .shows_bug =
              [&](const Results& it) {
                return is_hit(it) || std::ranges::any_of(later_failures(it), is_hit);
              },
          .on_run =
              [&](const ChildRun& run) {
                if (!run.results) finding.why_not_in_lab = run.message;
              }},
         in_lab);
  finding.in_lab = in_lab.reproduction().same;
  if (loop.interrupt() != 0)
    finding.why_not_in_lab = "interrupted";
  else if (finding.in_lab.tries == 0 && finding.why_not_in_lab.empty())
    finding.why_not_in_lab = "no run had a verdict";
}

}  // namespace clew::explore
