#include "checkers/oracles/tolerance.h"

#include <algorithm>
#include <cstdlib>
#include <optional>

#include "checkers/oracles/excuses.h"
#include "harness/fault_effects.h"
#include "harness/util/nearest.h"

namespace clew {
namespace {

using IncidentKind = Incident::Kind;

// A server does not give up in the same instant, and its exit is polled.
constexpr Nanos time_to_give_up = std::chrono::seconds(5);
constexpr Nanos torn_restart_time = std::chrono::seconds(3);

Ruling tolerated_by(const char* rule) { return {.outcome = Outcome::valid, .rule = rule}; }
Ruling undecided_for(Cause cause) {
  return {.outcome = Outcome::unknown, .cause = std::move(cause)};
}

Ruling perhaps_harmed() {
  return undecided_for({"a-server-crashed,-but-after-a-fault",
                        "a server crashed, but an earlier fault may have harmed it"});
}

Ruling without_any_fault(IncidentKind kind) {
  const auto unknown = [kind](const char* message) {
    return undecided_for({code_of(kind), message});
  };
  using enum Incident::Kind;
  switch (kind) {
    case designed_exit: return tolerated_by("exits-by-design");
    case short_stall: return tolerated_by("short-stall");
    case manual_recovery: return tolerated_by("manual-recovery");
    case broken_client: return tolerated_by("client-restart");
    case skipped_check: return tolerated_by("optional-check");
    case spared_files: return tolerated_by("files-outside-data");
    case uncaught_exception: return tolerated_by("uncaught-exception");
    case not_formed: return unknown("the cluster did not form");
    case foreign_kill: return unknown("a server was killed, and not by clew");
    case silence: return unknown("a node or the cluster did not recover");
    case bad_response: return unknown("a response was malformed");
    case failed_fault: return unknown("the faults did not go as planned");
    case failed_check: return unknown("a check could not run");
    case spared_data: return unknown("no power loss reached the servers' data");
    case coarse_timers: return unknown("it fails only with the simulator's coarse timers");
    default: return {};
  }
}

bool is_one_of(IncidentKind kind, std::initializer_list<IncidentKind> kinds) {
  return std::ranges::count(kinds, kind) > 0;
}

// An incident, and a fault that had begun by then.
struct Suspicion {
  const Incident& incident;
  const FaultRecord& fault;
  const std::vector<FaultRecord>& faults;
  FaultEffects effects = effects_of(fault);
  bool is_on_node = has_affected(fault, incident.node);

  bool is_within(Nanos after_heal) const {
    return incident.time != never && incident.time - after_heal <= fault.healed;
  }
};

bool has_lost_power_since(const Suspicion& it) {
  return std::ranges::any_of(it.faults, [&](const FaultRecord& loss) {
    return effects_of(loss).loses_unsynced_writes && loss.healed >= it.fault.applied &&
           loss.applied <= it.incident.time;
  });
}

// No system has to survive that on a node. The damage stays, so this rule has no end.
std::optional<Ruling> by_corrupted_data(const Suspicion& it) {
  using enum Incident::Kind;
  if (!corrupted_any_data(it.fault) ||
      (it.effects.corrupts_at_power_loss && !has_lost_power_since(it)))
    return std::nullopt;
  // One member's damage shows at any other that compares.
  if (it.incident.kind == corruption)
    return undecided_for(
        {"servers-call-their-data-broken",
         "servers reported corruption, but a fault had corrupted their data on purpose"});
  if ((it.is_on_node || it.incident.node.empty()) &&
      is_one_of(it.incident.kind, {exit, abort, bus_error, crash, panic, runtime_error,
                                   failed_start, silence, failed_check}))
    return tolerated_by("corrupted-data");
  return std::nullopt;
}

// A server must notice a torn file when it restarts, and may say so. One that cannot do without the
// file fails other checks.
std::optional<Ruling> by_torn_file(const Suspicion& it) {
  if (it.incident.kind == IncidentKind::corruption && it.is_on_node &&
      it.effects.loses_unsynced_writes &&
      std::strtod(parameter_of(it.fault, "kept").c_str(), nullptr) > 0 &&
      it.is_within(torn_restart_time))
    return tolerated_by("torn-file");
  return std::nullopt;
}

// The rule under which a correct server may stop because of such a fault; null if it may not.
const char* rule_for_stopping(const FaultEffects& effects) {
  if (effects.upgrades) return "upgrade";
  if (effects.bends_timers) return "skewed-timers";
  if (!effects.may_crash_server) return nullptr;
  if (effects.fails_disk_calls) return "disk-error";
  if (effects.limits_memory) return "out-of-memory";
  if (effects.changes_membership) return "removed-member";
  return effects.graceful ? "shutdown" : "fatal-fault";
}

// A process that the heal started, or a later one, has never felt the fault.
bool has_felt_fault(const Suspicion& it) {
  // The heal of a failed removal may restart the old member.
  if (it.effects.changes_membership && !it.fault.error.empty())
    return it.incident.process_start < it.fault.healed;
  if (it.incident.process_start)
    return it.incident.process_start < std::min(it.fault.healing, it.fault.healed);
  return it.incident.time == never || it.is_within({}) ||
         !(it.effects.ends_with_restart || it.effects.changes_membership);
}

// That a server may stop does not show that this is why it did.
std::optional<Ruling> by_last_words(const Incident& stop, const char* rule) {
  const std::string_view reason = std::string_view(rule) == "upgrade" ? "shutdown" : rule;
  // A removed member shuts down.
  if (reason == "removed-member" && stop.named_reasons && contains(*stop.named_reasons, "shutdown"))
    return tolerated_by(rule);
  // Nothing is known of the error that a plug-in's fault injects.
  if (!stop.named_reasons || contains(*stop.named_reasons, reason) || reason == "fatal-fault" ||
      stop.kind == IncidentKind::bus_error)
    return tolerated_by(rule);
  // Nothing has failed in a removal or a shutdown, so a panic or an abort is a broken invariant.
  if (stop.kind != IncidentKind::exit && (reason == "shutdown" || reason == "removed-member"))
    return std::nullopt;
  return undecided_for(
      {"unexplained-stop", "a server stopped, and its last words do not name the fault"});
}

std::optional<Ruling> by_clean_stop(const Suspicion& it) {
  using enum Incident::Kind;
  const char* rule = rule_for_stopping(it.effects);
  const IncidentKind kind = it.incident.kind;
  if (rule == nullptr || !it.is_on_node) return std::nullopt;
  const bool is_clean = is_one_of(kind, {exit, panic}) || (kind == abort && !it.effects.graceful) ||
                        (kind == bus_error && it.effects.fails_disk_calls);
  // It may be no member. The unfinished change is an incident of its own.
  if (is_unsettled_change(it.fault) && (is_clean || kind == failed_start))
    return is_clean && it.is_within(time_to_give_up) ? tolerated_by(rule) : perhaps_harmed();
  if (!has_felt_fault(it)) return std::nullopt;
  // Linux seldom refuses memory, and few programs check for it.
  if (is_one_of(kind, {crash, runtime_error}) && it.effects.limits_memory) return perhaps_harmed();
  if (!is_clean) return std::nullopt;
  if (it.is_within(time_to_give_up)) return by_last_words(it.incident, rule);
  // A member that has joined, or a server that has been upgraded, keeps no harm.
  if (it.incident.time != never && (it.effects.changes_membership || it.effects.upgrades))
    return std::nullopt;
  return perhaps_harmed();
}

// A body without a length ends with its connection, and so with its server.
std::optional<Ruling> by_cut_off_response(const Suspicion& it) {
  constexpr Nanos in_transit = std::chrono::seconds(1);
  if (it.incident.kind == IncidentKind::bad_response && it.is_on_node && it.effects.stops_nodes &&
      it.effects.restarts_servers && it.is_within({}) &&
      (it.effects.intermittent || it.incident.time - in_transit <= it.fault.applied))
    return tolerated_by("cut-off-response");
  return std::nullopt;
}

}  // namespace

Ruling rule_on(const Incident& incident, const std::vector<FaultRecord>& faults) {
  Ruling mildest = without_any_fault(incident.kind);
  for (const FaultRecord& fault : faults) {
    if (mildest.outcome == Outcome::valid) break;
    if (std::min(fault.due, fault.applied) > incident.time) continue;
    const Suspicion suspicion{incident, fault, faults};
    for (const auto rule : {by_corrupted_data, by_torn_file, by_clean_stop, by_cut_off_response})
      if (auto ruling = rule(suspicion); ruling && ruling->outcome < mildest.outcome) {
        mildest = *std::move(ruling);
        mildest.fault = fault.id;
      }
  }
  if (mildest.outcome != Outcome::invalid || incident.origin == Incident::Origin::server)
    return mildest;
  if (incident.origin != Incident::Origin::simulator)
    return undecided_for({code_of(incident.kind), "it was not the server's doing"});
  return undecided_for(
      {"refused-call", incident.text + "; if the server needs that, test it in the lab"});
}

bool is_certain_finding(const Incident& incident, const std::vector<FaultRecord>& faults) {
  // It is not known yet whom a fault hits while it is applied, nor whether a change will fail.
  const auto may_yet_explain = [&](const FaultRecord& fault) {
    if (fault.due > incident.time || fault.healed != never) return false;
    const FaultEffects effects = effects_of(fault);
    if (fault.applied != never)
      return effects.changes_membership && has_affected(fault, incident.node);
    return fault.error.empty() && (effects.corrupts_data || effects.changes_membership ||
                                   rule_for_stopping(effects) != nullptr);
  };
  return std::ranges::none_of(faults, may_yet_explain) &&
         rule_on(incident, faults).outcome == Outcome::invalid;
}

void add_tolerated(std::vector<Tolerated>& all, Tolerated more) {
  constexpr std::ptrdiff_t most_groups_of_a_rule = 20;
  const auto find_group = [&] {
    return std::ranges::find_if(
        all, [&](const Tolerated& it) { return it.rule == more.rule && it.text == more.text; });
  };
  if (find_group() == all.end() &&
      std::ranges::count(all, more.rule, &Tolerated::rule) >= most_groups_of_a_rule)
    more.text = "*";
  if (const auto group = find_group(); group != all.end()) {
    group->count += more.count;
  } else {
    all.push_back(std::move(more));
  }
}

}  // namespace clew
