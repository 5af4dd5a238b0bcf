#include "harness/run/gaps.h"

#include <algorithm>
#include <string>
#include <utility>

#include "harness/fault_effects.h"
#include "harness/nemesis.h"
#include "harness/roles.h"
#include "harness/systems/features.h"
#include "harness/systems/runtime_alarms.h"
#include "harness/util/text.h"
#include "nemesis/members.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/recovery_check.h"

namespace clew {
namespace {

// Without `what`.
Untested why_unreached(const std::string& situation, const RunSpec& spec, const System& system,
                       const Situations& situations) {
  const auto in_toml = [&](const std::string& line) { return spec.described ? line : ""; };
  if (spec.runs_already)
    return {.why = "the system runs already", .enable = "a cluster that clew starts"};
  if (contains(system.facts().lacks, "leader")) return {.why = "the system has no leader"};
  if (dynamic_cast<const HasPrimary*>(&system) == nullptr)
    return {.why = "the system names no leader", .enable = in_toml("[leader] request = \"...\"")};
  const auto* upkeep = dynamic_cast<const HasUpkeep*>(&system);
  if (situation.starts_with("compaction") && (upkeep == nullptr || !upkeep->can_compact()))
    return {.why = "the system has no such request",
            .enable = in_toml("[compact] request = \"...\"")};
  const auto* members = dynamic_cast<const HasMembership*>(&system);
  if ((situation.starts_with("membership") || situation == "even-size") &&
      (members == nullptr || !members->can(MemberChange::remove)))
    return {.why = "the system's membership cannot be changed",
            .enable = in_toml("[members] request = \"...\"")};
  if (situation.ends_with("needed-voter") && !spec.checks_recovery && !spec.scenarios.empty())
    return {.why = why_no_recovery_check};
  if (situation == "membership-change+needed-voter" && !members->can(MemberChange::learner))
    return {.why = "the system has no learners",
            .enable = in_toml("[members] add-learner = {...}")};
  if (!situations.is_observable(situation))
    return {.why = "no known log line showed it, so it may have happened unnoticed",
            .enable = in_toml("[log] " + Situations::log_key_of(situation) + " = \"...\"")};
  if (spec.scenarios.empty() || spec.names_scenarios)
    return {.why = "this run did not aim at them", .enable = "the default --nemesis, for 60 s"};
  return {.why = "not reached in this run", .enable = "a longer --time-limit"};
}

bool took_effect(const std::vector<FaultRecord>& faults, const FaultSpec& spec) {
  return std::ranges::any_of(faults, [&](const FaultRecord& it) {
    return it.fault == spec.fault && it.verified && (spec.kind.empty() || it.kind == spec.kind);
  });
}

// Of a fault, or a kind, that `--nemesis all` does not have.
Untested gap_outside_all(const FaultSpec& spec, const Fault& fault, const System& system) {
  const std::string name = spec.fault + (spec.kind.empty() ? "" : ":" + spec.kind);
  const std::vector<std::string> kinds = fault.drawn_kinds();
  const std::string why =
      fault.why_not(system, spec.kind.empty() && !kinds.empty() ? kinds.front() : spec.kind);
  if (!why.empty()) return named_gap("fault", name, "it cannot be used with this system: " + why);
  const bool needs_simulator = std::ranges::any_of(fault.needs(), [](Need need) {
    return need == Need::stall_threads || need == Need::single_connections;
  });
  return named_gap("fault", name, "none took effect",
                   "--nemesis " + name + (needs_simulator ? " --cluster sim" : ""));
}

struct FaultGaps {
  std::vector<Untested> in_all{}, outside_all{};
};

FaultGaps fault_gaps(const System& system, const std::vector<FaultRecord>& faults) {
  const SystemFacts facts = system.facts();
  FaultGaps gaps;
  for (const auto& [name, entry] : FaultRegistry::instance().entries()) {
    if (lacks(facts, name)) continue;
    const FaultSpec whole{.fault = std::string(name)};
    const auto fault = make_fault(whole.plan());
    const auto add = [&](const FaultSpec& it, bool is_in_all) {
      if (effects_of(it.plan()).observes_only) return;  // It is a check, and no fault.
      if (!is_in_all) return gaps.outside_all.push_back(gap_outside_all(it, *fault, system));
      gaps.in_all.push_back(named_gap("fault", it.fault + (it.kind.empty() ? "" : ":" + it.kind),
                                      "none took effect", "--nemesis all"));
    };
    const bool is_absent = !took_effect(faults, whole);
    const bool is_listed_whole = is_absent && !effects_of(whole.plan()).observes_only;
    if (is_listed_whole) add(whole, fault->in_all());
    // A slow disk says nothing about a full one.
    for (const std::string& kind : fault->kinds()) {
      const FaultSpec part{.fault = whole.fault, .kind = kind};
      const bool is_drawn = contains(fault->drawn_kinds(), kind);
      if (!(is_listed_whole && is_drawn) && !took_effect(faults, part) &&
          fault->why_not(system, kind).empty())
        add(part, is_drawn && fault->in_all());
    }
  }
  return gaps;
}

}  // namespace

std::vector<Untested> coverage_gaps(const RunSpec& spec, const System& system,
                                    const Situations& situations,
                                    const std::vector<FaultRecord>& faults) {
  const SystemFacts facts = system.facts();
  std::vector<Untested> gaps;
  for (const Reached& each : situations.all()) {
    if (each.count > 0 || lacks(facts, each.name)) continue;
    Untested gap = why_unreached(each.name, spec, system, situations);
    auto same = std::find_if(gaps.begin(), gaps.end(), [&](const Untested& other) {
      return other.why == gap.why && other.enable == gap.enable;
    });
    if (same == gaps.end()) same = gaps.insert(same, std::move(gap));
    same->what += (same->what.empty() ? "" : ", ") + each.name;
    same->code = gap_code::situations;
  }
  if (spec.described && dynamic_cast<const HasPrimary*>(&system) != nullptr &&
      facts.elected_words.empty() && facts.raft_log.leads.empty())
    gaps.push_back({"one leader in each term", "elections are not read from the logs",
                    "[log] elected = \"the text before the term\""});
  if (spec.described && !has_own_alarms(system))
    gaps.push_back({"the server's own panics and reports of corruption", "their text is not known",
                    R"(broken = ["panic: ", "..."])"});
  if (spec.described && spec.server_settings.empty())
    gaps.push_back({"other server settings", "none was randomized", "[settings] name = [...]"});
  if (spec.described && system.largest_value() == 0 && contains(system.speaks(), "write"))
    gaps.push_back({"large values", "the largest value is not known", "largest-value = 1000000"});
  if (spec.described && !spec.scenarios.empty() && !facts.promises_transfers &&
      why_no_change(system, MemberChange::transfer).empty())
    gaps.push_back({"whether leadership transfers work", "a failure could be a mistake in the file",
                    "verified = true, and {id} in transfer"});
  if (!spec.scenarios.empty() && facts.log_segment == 0)
    gaps.push_back({"log rotation", "the size of a log file is not known",
                    spec.described ? "log-segment = BYTES" : ""});
  const FaultGaps absent = fault_gaps(system, faults);
  gaps.insert(gaps.end(), absent.in_all.begin(), absent.in_all.end());
  if (std::ranges::any_of(faults, [](const auto& it) { return has_flag(it, "burst"); }))
    gaps.push_back({"a disk write that succeeds right after a failed one",
                    "write errors came in bursts", "--nemesis disk:write-error"});
  if (std::ranges::any_of(faults, [](const FaultRecord& it) {
        return it.verified && effects_of(it).loses_failed_writes;
      }))
    gaps.push_back({"a restart that reads what a failed fsync left in the page cache",
                    "those pages were evicted before each start"});
  gaps.insert(gaps.end(), spec.unplayable_scenarios.begin(), spec.unplayable_scenarios.end());
  // Last, since the terminal shows only the first gaps.
  gaps.insert(gaps.end(), absent.outside_all.begin(), absent.outside_all.end());
  for (Untested& gap : gaps) {
    if (spec.runs_already && gap.enable.starts_with("--nemesis"))
      gap.enable = "a cluster that clew starts";
    // A file with roles cannot have these tables.
    if (!has_equal_nodes(facts.roles) &&
        (gap.enable.starts_with("[log]") || gap.enable.starts_with("[members]")))
      gap.enable.clear();
  }
  return gaps;
}

}  // namespace clew
