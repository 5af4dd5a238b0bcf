#pragma once

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/cluster.h"
#include "harness/system_facts.h"
#include "nemesis/schedule/schedule.h"

namespace clew::rounds {

inline constexpr const char* deposing_faults =
    "a leader among three nodes or more, and the fault partition, hold, pause, kill or power-loss";

// What a run can do to one system on one cluster. FaultLimits decides it.
struct AvailableFaults {
  using Faults = std::vector<FaultSpec>;  // Of one fault: its possible kinds, or the named ones.

  std::vector<std::string> nodes{};
  // The parts of --nemesis, with only the kinds that are possible. A named one stays, to be
  // refused.
  std::vector<FaultSpec> asked{};
  // The dispensable faults of --nemesis that the machines cannot inject, each with the reason.
  std::map<std::string, std::string> dispensed{};
  std::set<Need> unmet_needs{};

  // What generated rounds draw from.
  std::vector<Faults> faults{};
  std::vector<FaultSpec> helpers{};  // See FaultUses, also for the next.
  // Each is listed as many times as its weight. Those that restart no server come first.
  std::vector<FaultSpec> deposing{}, delaying{}, crashing{}, failing{}, replacing{}, upkeep{},
      slowing{}, loads{};
  std::vector<std::string> scenarios{};
  std::vector<std::string> omitted_steps{};  // See optional_steps().
  std::vector<std::string> unobservable{};   // The situations that its logs do not show.
  bool has_leader = false, keeps_writes = false, has_large_values = false,
       restart_shortens_log = false;
  bool may_pause_clients = false;  // For long, as a fault of its own.
  bool may_delete = false, batches_requests = false;
  std::size_t fewest_voters = 2;  // From which it can grow again.
  std::vector<NodeRole> roles{};
  bool has_fine_events = true;  // Those of each file operation and message.
  bool reports_fsyncs = true;
  bool takes_snapshots = true;   // So a flood leads to some.
  bool checks_recovery = false;  // See recovery_check().
  bool are_faults_named = false;
  std::vector<std::string> named_rounds{};  // The generated ones that --nemesis names.

  bool has(std::string_view fault) const {
    return std::ranges::any_of(faults, [&](const Faults& it) { return it[0].fault == fault; });
  }
  // Whether a round may also choose its target. Without `kind`: in some kind.
  bool may_aim(std::string_view fault, std::string_view kind = {}) const {
    return std::ranges::any_of(kinds(), [&](const FaultSpec& it) {
      return it.fault == fault && it.target.empty() && (kind.empty() || it.kind == kind);
    });
  }
  bool has_helper(std::string_view fault) const {
    return std::ranges::count(helpers, fault, &FaultSpec::fault) > 0;
  }
  bool may_force_snapshots() const { return takes_snapshots && has_helper("flood"); }
  bool may_transfer() const {
    return has_leader && nodes.size() > 2 && may_aim("membership", "transfer");
  }
  std::vector<FaultSpec> kinds() const {  // Of all faults.
    std::vector<FaultSpec> all;
    for (const Faults& each : faults) all.insert(all.end(), each.begin(), each.end());
    return all;
  }
};

}  // namespace clew::rounds
