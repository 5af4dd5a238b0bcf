#pragma once

#include <string>
#include <vector>

#include "harness/campaigns/explore/palette.h"
#include "harness/campaigns/minimize/run_plan.h"
#include "harness/rng.h"

namespace clew::explore {

double log_uniform(double low, double high, Rng& rng);
// So many elections, to three digits: people read schedules.
Nanos in_elections(double count, Nanos election);
bool takes_target(const FaultRecord& fault, const std::string& target);

// A random round while it is being drawn. Its times count from its start.
struct Draft {
  const Palette& palette;
  const std::vector<const Palette::Faults*>& faults;  // The few kinds of this run.
  Nanos election{};
  Rng& rng;
  std::string round{};  // "chain#3"
  std::vector<FaultRecord> steps{};
  int ids = 0;
  bool changes_members = false;

  Nanos elections(double count) const { return in_elections(count, election); }
  Nanos between(double low, double high) const { return elections(log_uniform(low, high, rng)); }
  Nanos moment() const;  // From less than a round trip to a few heartbeats.
  Nanos delay() const;   // After an event.

  std::string next_id(const std::string& name);  // "chain#3/kill-2"
  const FaultSpec& any_fault();
  // With a random kind, target and parameters. `lasts` is set only if the fault has a fixed length.
  FaultRecord deal(const FaultSpec& spec, std::string_view without_parameter = {});
  // A fault with `lasts`. It waits for its event until `latest`, or comes at `planned` if it has
  // none. Returns its id.
  std::string add(FaultRecord fault, Nanos latest);

  // ---- Moves that several kinds of round combine. Each returns the id of its step.
  std::string add_crash(const std::string& target, const Trigger& on,
                        Nanos latest);  // With a quick restart.
  // A compaction, a defragmentation or a transfer, at `target`. Empty if the system has none.
  std::string add_upkeep(const std::string& target, const Trigger& on, Nanos latest);
  // One of the next file operations of `node`, mostly a rare one such as a rename.
  Trigger file_operation(const std::string& node, const std::string& after) const;
};

// The kinds of round, each in a file of its own. They return about how long it takes.
Nanos draw_administration(Draft& draft);
Nanos draw_catch_up(Draft& draft);
Nanos draw_chain(Draft& draft);  // It goes on from the steps that the draft has.
Nanos draw_crashes(Draft& draft);
Nanos draw_handovers(Draft& draft);
Nanos draw_member_walk(Draft& draft);
Nanos draw_succession(Draft& draft);
Nanos draw_scenario(Draft& draft, const std::string& name, int number);

}  // namespace clew::explore
