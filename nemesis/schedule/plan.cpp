#include "nemesis/schedule/plan.h"

#include <algorithm>

#include "harness/defaults.h"
#include "harness/error.h"
#include "harness/roles.h"
#include "harness/systems/described/has_description.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "nemesis/election.h"
#include "nemesis/members.h"
#include "nemesis/needs_by_kind.h"
#include "nemesis/schedule/situations.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

using Names = std::vector<std::string>;

// `why` a system cannot have a fault, and the table of its TOML file that would change that.
std::string with_missing_table(const std::string& why, const System& system) {
  if (dynamic_cast<const HasDescription*>(&system) == nullptr) return why;
  const SystemFacts facts = system.facts();
  const bool has_leader = dynamic_cast<const HasPrimary*>(&system) != nullptr;
  if (!has_leader && contains(facts.lacks, "leader")) return why;
  if (!has_leader && why == why_no_elections(system))
    return why + "; add [leader] to its TOML file";
  if (dynamic_cast<const HasMembership*>(&system) != nullptr || !has_equal_nodes(facts.roles) ||
      contains(facts.lacks, "membership") || why != why_no_change(system, MemberChange::remove))
    return why;
  return why + "; add " + (has_leader ? "" : "[leader] and ") + "[members] to its TOML file";
}

Names ids_of(const std::vector<FaultRecord>& schedule) {
  Names ids;
  for (const FaultRecord& entry : schedule) ids.push_back(entry.id);
  return ids;
}

void need_id(const std::string& id, const std::vector<FaultRecord>& schedule) {
  const Names ids = ids_of(schedule);
  if (!contains(ids, id)) throw UsageError(unknown_name("fault id", id, ids));
}

// Whether it is "hit:ID" or "not-hit:ID"; ID must be in the schedule.
bool names_hit(const std::string& where, const std::vector<FaultRecord>& schedule) {
  const auto hit = parse_hit_target(where);
  if (hit) need_id(hit->id, schedule);
  return hit.has_value();
}

void check_target(const Fault& fault, const FaultRecord& entry,
                  const std::vector<FaultRecord>& schedule, std::span<const std::string> nodes) {
  Names known = fault.targets();
  const bool hits_nodes = contains(known, "one");
  if (hits_nodes && names_hit(entry.target, schedule)) return;
  const std::string example = target_at(entry.target, nodes.empty() ? "n1" : nodes.front());
  if (example != entry.target &&
      !contains(Names{"ack", "log", "fsync", "leader", "reached", "send", "file"}, entry.on.event))
    throw UsageError(
        "the target 'trigger' is the node of an event; give on with ack, log, fsync, "
        "file, leader, reached or send");
  if (is_target(known, example, nodes)) return;
  if (hits_nodes) known.insert(known.end(), nodes.begin(), nodes.end());
  throw UsageError(unknown_name("target of " + entry.fault, entry.target, known));
}

void check_trigger(const Trigger& trigger, const std::vector<FaultRecord>& schedule,
                   std::span<const std::string> nodes) {
  if (trigger.event.empty()) return;
  if (!contains(trigger_events(), trigger.event))
    throw UsageError(unknown_name("event", trigger.event, trigger_events()));
  if (trigger.names_fault()) need_id(trigger.match, schedule);
  if (trigger.event == trigger_event::reached && !contains(situation_events(), trigger.match))
    throw UsageError(unknown_name("situation", trigger.match, situation_events()));
  if (trigger.event == trigger_event::send && !contains(message_kinds(), trigger.match))
    throw UsageError(unknown_name("message", trigger.match, message_kinds()));
  if (!trigger.after.empty()) need_id(trigger.after, schedule);
  if (!trigger.node.empty() && !names_hit(trigger.node, schedule) &&
      !are_nodes(trigger.node, nodes))
    throw UsageError("'" + trigger.node + "' is not a node; write n2, hit:ID or not-hit:ID");
  if (trigger.count < 1) throw UsageError("count must be 1 or more");
  if (trigger.delay < Nanos{0}) throw UsageError("delay must not be negative");
}

bool has_need(const FaultRecord& entry, Need need) {
  const std::vector<Need> needs = make_fault(entry)->needs();
  return std::find(needs.begin(), needs.end(), need) != needs.end();
}

std::string ordinal(int count) {
  const int tens = count % 100;
  const int ones = count % 10;
  const bool teen = tens > 10 && tens < 14;
  return std::to_string(count) + (!teen && ones == 1   ? "st"
                                  : !teen && ones == 2 ? "nd"
                                  : !teen && ones == 3 ? "rd"
                                                       : "th");
}

}  // namespace

std::unique_ptr<Fault> make_fault(const FaultRecord& entry) {
  const auto& known = FaultRegistry::instance().find("fault", entry.fault);
  Options options = defaults_of(known.options);
  Names names;
  for (const OptionSpec& spec : known.options) names.emplace_back(spec.name);
  for (const auto& [name, value] : entry.parameters) {
    if (!contains(names, name))
      throw UsageError(names.empty() ? "'" + name + "': " + entry.fault + " has no parameters"
                                     : unknown_name("parameter of " + entry.fault, name, names));
    options.set(name, {value});
  }
  return known.make(options);
}

void check_entry(const FaultRecord& entry, const std::vector<FaultRecord>& schedule,
                 std::span<const std::string> nodes) {
  const std::unique_ptr<Fault> fault = make_fault(entry);
  const Names kinds = fault->kinds();
  if (!kinds.empty() && !contains(kinds, entry.kind))
    throw UsageError(unknown_name("kind of " + entry.fault, entry.kind, kinds));
  if (kinds.empty() && !entry.kind.empty())
    throw UsageError("'" + entry.kind + "': " + entry.fault + " has no kinds");
  check_target(*fault, entry, schedule, nodes);
  check_trigger(entry.on, schedule, nodes);
  check_trigger(entry.until, schedule, nodes);
}

std::string why_impossible(const FaultRecord& entry, const Cluster& cluster, const System& system) {
  const std::unique_ptr<Fault> fault = make_fault(entry);
  const std::string what = entry.fault + (entry.kind.empty() ? "" : ":" + entry.kind);
  std::vector<Need> needs = fault->needs();
  if (const auto* by_kind = dynamic_cast<const HasNeedsByKind*>(fault.get()))
    for (const Need need : by_kind->needs_of(entry.kind)) needs.push_back(need);
  for (const Need need : needs)
    if (const std::string why = cluster.why_not(need); !why.empty())
      return what + " cannot be used here: this cluster cannot " + std::string(to_string(need)) +
             ", " + why;
  if (const std::string why = cluster.why_not(Need::single_connections);
      waits_for_message(entry) && !why.empty())
    return what + " cannot wait for a message here: " + why;
  if (const std::string why = cluster.why_not(Need::stall_threads);
      waits_for_file(entry) && !why.empty())
    return what + " cannot wait for a file operation here: " + why;
  if (cluster.is_existing() && !effects_of(entry).spares_servers)
    return what + " cannot be used here: the system runs already, and this fault could change it";
  if (const std::string why = fault->why_not(system, entry.kind); !why.empty())
    return what + " cannot be used with this system: " + with_missing_table(why, system);
  if (const std::string why = fault->why_not_on(store_nodes(system, cluster).size()); !why.empty())
    return what + " cannot be used here: " + why;
  if (const std::string why = why_no_role(entry.target, system); !why.empty())
    return what + ":" + entry.target + " cannot be used with this system: " + why;
  if (!entry.group.empty() && !has_groups(system))
    return what + " cannot be used with this system: it has no groups, so leave out group";
  if (const std::string why = entry.group.empty() ? "" : why_no_role("one@" + entry.group, system);
      !why.empty())
    return what + " cannot be used with this system: " + why;
  const bool aims_at_leader = entry.target == "leader" || entry.target == "follower";
  if (aims_at_leader && dynamic_cast<const HasPrimary*>(&system) == nullptr)
    return what + ":" + entry.target + " cannot be used with this system: " +
           with_missing_table(why_no_elections(system), system);
  return {};
}

std::set<Need> unmet_needs(const Cluster& cluster) {
  std::set<Need> unmet;
  for (int number = 0; number <= static_cast<int>(Need::single_connections); ++number)
    if (const auto need = static_cast<Need>(number); !cluster.why_not(need).empty())
      unmet.insert(need);
  return unmet;
}

bool needs_lossy_disks(const FaultRecord& entry) {
  return entry.on.is_of_disk() || entry.until.is_of_disk() || has_need(entry, Need::lossy_disks);
}

bool needs_piped_logs(const FaultRecord& entry) { return has_need(entry, Need::pipe_logs); }

const std::vector<std::string>& trigger_events() {
  static const Names events{"ack",    "log",     "fsync", "leader", "applied",
                            "healed", "reached", "send",  "file"};
  return events;
}

const std::vector<std::string>& message_kinds() {
  static const Names kinds{"any", "vote-request", "vote", "append", "heartbeat", "append-ack"};
  return kinds;
}

bool waits_for_message(const FaultRecord& entry) {
  return entry.on.event == trigger_event::send || entry.until.event == trigger_event::send;
}

bool waits_for_file(const FaultRecord& entry) {
  return entry.on.event == trigger_event::file || entry.until.event == trigger_event::file;
}

std::string target_at(const std::string& target, const std::string& node) {
  return parse_hit_target(target) ? target : replace_all(target, trigger_node, node);
}

std::string sentence_of(const Trigger& trigger) {
  const std::string which = trigger.count == 1 ? "" : ordinal(trigger.count) + " ";
  std::string text;
  if (trigger.event == trigger_event::ack)
    text =
        "the " + which + "acknowledged " + (trigger.match == "any" ? "operation" : trigger.match);
  if (trigger.event == trigger_event::fsync)
    text =
        "the " + which +
        (trigger.match == "rare" ? "rare fsync" : "fsync of a file like '" + trigger.match + "'");
  if (trigger.event == trigger_event::file)
    text = "the " + which +
           (trigger.match == "rare" ? "rare file operation"
                                    : "file operation like '" + trigger.match + "'");
  if (trigger.event == trigger_event::log)
    text = "the " + which + "log line like '" + trigger.match + "'";
  if (trigger.event == trigger_event::send)
    text = "the " + which + (trigger.match == "any" ? "write" : trigger.match) + " to a peer";
  if (trigger.event == trigger_event::leader) text = "the " + which + "new leader";
  if (trigger.event == trigger_event::reached) text = "the " + which + "situation " + trigger.match;
  if (trigger.event == trigger_event::applied) text = trigger.match + " being applied";
  if (trigger.event == trigger_event::healed) text = trigger.match + " being healed";
  if (const auto hit = parse_hit_target(trigger.node)) {
    text += " at a node that " + hit->id + (hit->others ? " did not hit" : " hit");
  } else if (!trigger.node.empty()) {
    text += " at " + trigger.node;
  }
  if (!trigger.after.empty()) text += " after " + trigger.after + " was applied";
  if (trigger.delay > Nanos{0}) text += ", " + format_duration(trigger.delay) + " later";
  return text;
}

}  // namespace clew
