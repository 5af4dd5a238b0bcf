#include "checkers/ruling/stop_rules.h"

#include <algorithm>
#include <cstdlib>

#include "checkers/oracles/fault_facts.h"
#include "harness/fault_effects.h"
#include "harness/io/toml_file.h"
#include "harness/util/lasting_pattern.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "harness/value.h"

namespace clew {
namespace {

constexpr Nanos torn_restart_time = std::chrono::seconds(3);

// An incident, and a fault that had hit its node by then.
struct Suspicion {
  const Incident& incident;
  const FaultRecord& fault;
  FaultEffects effects = effects_of(fault);

  bool is_within(Nanos after_heal) const {
    return incident.time != never && incident.time - after_heal <= fault.healed;
  }
  bool tells_to_leave() const {
    return effects.upgrades ||
           (effects.may_crash_server && (effects.graceful || effects.changes_membership));
  }
  bool may_stop_server() const {
    return effects.may_crash_server || effects.upgrades || effects.bends_timers;
  }
  // As a program may choose to end. No program chooses a segfault.
  bool is_deliberate_stop() const {
    using enum Incident::Kind;
    return incident.kind == exit || incident.kind == panic ||
           (incident.kind == abort && !effects.graceful) ||
           (incident.kind == bus_error && effects.fails_disk_calls);
  }
  // A process that the heal started, or a later one, has never felt the fault.
  bool has_felt_fault() const {
    // The heal of a failed removal may restart the old member.
    if (effects.changes_membership && !fault.error.empty())
      return is_unsettled_change(fault) || incident.process_start < fault.healed;
    if (incident.process_start)
      return incident.process_start < std::min(fault.healing, fault.healed);
    return incident.time == never || is_within({}) ||
           !(effects.ends_with_restart || effects.changes_membership);
  }
  bool is_stop_under_fault() const {
    return may_stop_server() && is_deliberate_stop() && has_felt_fault() &&
           is_within(time_to_give_up);
  }
  // Releases before 0.7.0 recorded the names of their rules, and those before 0.6.0 nothing.
  bool carries(std::initializer_list<std::string_view> reasons) const {
    return !incident.named_reasons || std::ranges::any_of(reasons, [&](std::string_view reason) {
      return contains(*incident.named_reasons, reason);
    });
  }
};

template <class Test>
std::optional<Grounds> by_some_fault(const OracleFinding& finding, const RunEvidence& run,
                                     const Test& applies, const std::string& why = {}) {
  if (finding.kind != OracleFinding::Kind::incident) return std::nullopt;
  const Incident& incident = finding.incident;
  for (const FaultRecord& fault : run.faults)
    if (had_begun(fault, incident.time) && has_affected(fault, incident.node) &&
        applies(Suspicion{incident, fault}))
      return Grounds{why, fault.id};
  return std::nullopt;
}

// Of each fatal line its longest part that is the same in every run, or else how the process ended.
std::string advice_to_declare(const Incident& stop) {
  std::vector<std::string> parts;
  for (const std::string& line : stop.fatal_lines)
    if (const std::string pattern = lasting_pattern(line); !pattern.empty())
      parts.push_back(std::ranges::max(split_by(pattern, "*"), {}, &std::string::size));
  const std::size_t ending = stop.text.rfind("; ");
  const std::string words = !parts.empty()                ? join(parts, "\n")
                            : ending == std::string::npos ? stop.text
                                                          : stop.text.substr(ending + 2);
  return "add exits-by-design = [" + toml_string(words) + "] to the system's file" +
         (parts.empty() ? ", which then tolerates every stop that ends like that" : "");
}

}  // namespace

std::optional<Grounds> is_requested_stop(const OracleFinding& finding, const RunEvidence& run) {
  return by_some_fault(finding, run, [](const Suspicion& it) {
    return it.tells_to_leave() && it.is_stop_under_fault() &&
           (it.carries({"orderly", "shutdown"}) ||
            (it.effects.changes_membership && it.carries({"removed-member"})));
  });
}

// SIGBUS is how Linux reports the error of an access to a mapped file.
std::optional<Grounds> stops_with_disk_error(const OracleFinding& finding, const RunEvidence& run) {
  return by_some_fault(finding, run, [](const Suspicion& it) {
    return it.effects.fails_disk_calls && it.is_stop_under_fault() &&
           (it.incident.kind == Incident::Kind::bus_error ||
            it.carries({it.effects.injected_error, "disk-error"}));
  });
}

std::optional<Grounds> stops_without_memory(const OracleFinding& finding, const RunEvidence& run) {
  return by_some_fault(finding, run, [](const Suspicion& it) {
    return it.effects.limits_memory && it.is_stop_under_fault() &&
           it.carries({it.effects.injected_error, "out-of-memory"});
  });
}

bool has_harmed_by(Nanos time, const FaultRecord& corrupting, const RunEvidence& run) {
  return !effects_of(corrupting).corrupts_at_power_loss ||
         std::ranges::any_of(run.faults, [&](const FaultRecord& loss) {
           return effects_of(loss).loses_unsynced_writes && loss.healed >= corrupting.applied &&
                  loss.applied <= time;
         });
}

// No system has to survive that on a node. The damage stays, so this rule has no end.
std::optional<Grounds> is_of_corrupted_node(const OracleFinding& finding, const RunEvidence& run) {
  using enum Incident::Kind;
  if (finding.kind != OracleFinding::Kind::node_stall &&
      !finding.is_incident({exit, abort, bus_error, crash, panic, runtime_error, failed_start,
                            silence, failed_check, uncaught_exception}))
    return std::nullopt;
  const std::string& node = finding.onset.node;
  for (const FaultRecord& fault : run.faults)
    if (had_begun(fault, finding.time()) && corrupted_any_data(fault) &&
        (node.empty() || has_affected(fault, node)) && has_harmed_by(finding.time(), fault, run))
      return Grounds{.fault = fault.id};
  return std::nullopt;
}

// A server must notice a torn file when it restarts, and may say so. One that cannot do without the
// file fails other checks.
std::optional<Grounds> reports_torn_file(const OracleFinding& finding, const RunEvidence& run) {
  if (!finding.is_incident({Incident::Kind::corruption})) return std::nullopt;
  return by_some_fault(finding, run, [](const Suspicion& it) {
    return it.effects.loses_unsynced_writes &&
           std::strtod(parameter_of(it.fault, "kept").c_str(), nullptr) > 0 &&
           it.is_within(torn_restart_time);
  });
}

// A body without a length ends with its connection, and so with its server.
std::optional<Grounds> is_cut_off_response(const OracleFinding& finding, const RunEvidence& run) {
  if (!finding.is_incident({Incident::Kind::bad_response})) return std::nullopt;
  return by_some_fault(finding, run, [](const Suspicion& it) {
    constexpr Nanos in_transit = std::chrono::seconds(1);
    return it.effects.stops_nodes && it.effects.restarts_servers && it.is_within({}) &&
           (it.effects.intermittent || it.incident.time - in_transit <= it.fault.applied);
  });
}

// It is not known yet whom a fault hits while it is applied, nor whether a change will fail.
std::optional<Grounds> may_yet_be_explained(const OracleFinding& finding, const RunEvidence& run) {
  if (!run.is_in_progress || finding.kind != OracleFinding::Kind::incident) return std::nullopt;
  for (const FaultRecord& fault : run.faults) {
    if (fault.due > finding.time() || fault.healed != never) continue;
    const Suspicion it{finding.incident, fault};
    if (fault.applied != never
            ? it.effects.changes_membership && has_affected(fault, it.incident.node)
            : fault.error.empty() && (it.effects.corrupts_data || it.effects.changes_membership ||
                                      it.may_stop_server()))
      return Grounds{"a fault is still under way", fault.id};
  }
  return std::nullopt;
}

// That a server may stop does not show that this is why it did. Nothing has failed in a removal or
// a shutdown, so a panic or an abort there is a broken invariant.
std::optional<Grounds> is_unexplained_stop(const OracleFinding& finding, const RunEvidence& run) {
  std::optional<Grounds> grounds = by_some_fault(finding, run, [](const Suspicion& it) {
    return it.is_stop_under_fault() &&
           (it.incident.kind == Incident::Kind::exit || !it.tells_to_leave());
  });
  if (grounds)
    grounds->why =
        "a server stopped, and its fatal message does not show that the fault is why; "
        "if that stop is intended, " +
        advice_to_declare(finding.incident);
  return grounds;
}

std::optional<Grounds> stops_after_harm(const OracleFinding& finding, const RunEvidence& run) {
  const auto may_be_harmed = [](const Suspicion& it) {
    using enum Incident::Kind;
    const Incident::Kind kind = it.incident.kind;
    if (!it.may_stop_server()) return false;
    // It may be no member. The unfinished change is an incident of its own.
    if (is_unsettled_change(it.fault))
      return kind == failed_start || (it.is_deliberate_stop() && !it.is_within(time_to_give_up));
    if (!it.has_felt_fault()) return false;
    // Linux seldom refuses memory, and few programs check for it.
    if (kind == crash || kind == runtime_error) return it.effects.limits_memory;
    // A member that has joined, or a server that has been upgraded, keeps no harm.
    return it.is_deliberate_stop() && !it.is_within(time_to_give_up) &&
           (it.incident.time == never || !(it.effects.changes_membership || it.effects.upgrades));
  };
  return by_some_fault(finding, run, may_be_harmed,
                       "a server crashed, but an earlier fault may have harmed it");
}

}  // namespace clew
