#pragma once

#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "harness/fault_record.h"
#include "harness/nemesis.h"
#include "nemesis/schedule/schedule.h"

namespace clew {

// The fault of a schedule's entry, made with its parameters. Throws UsageError
// with the nearest name for an unknown fault or parameter, or for a bad value.
std::unique_ptr<Fault> make_fault(const FaultRecord& entry);

// Whether an entry can be played on these nodes (none: n1, n2 ... are taken on
// trust): fault, kind, target, parameters, triggers, and that the faults it names
// are in `schedule`. Throws UsageError with what is wrong and the nearest name.
void check_entry(const FaultRecord& entry, const std::vector<FaultRecord>& schedule,
                 std::span<const std::string> nodes);

// Why an entry cannot be played on this cluster and system, as a sentence; "" if it can. Asked
// before anything is started.
std::string why_impossible(const FaultRecord& entry, const Cluster& cluster, const System& system);

std::set<Need> unmet_needs(const Cluster& cluster);

// Whether it needs disks that can lose what was not fsynced, or tell of an fsync.
bool needs_lossy_disks(const FaultRecord& entry);

bool needs_piped_logs(const FaultRecord& entry);

// What a Trigger may wait for: the names of Trigger::event.
const std::vector<std::string>& trigger_events();

// What a `send` trigger may wait for: any write to another server, or a kind of Raft message.
const std::vector<std::string>& message_kinds();
bool waits_for_message(const FaultRecord& entry);
bool waits_for_file(const FaultRecord& entry);

// In a target, the node of the event that set the fault off: "trigger", "others->trigger".
inline constexpr const char* trigger_node = "trigger";
std::string target_at(const std::string& target, const std::string& node);

// "the 100th acknowledged write at n2 after cut was applied, 5 ms later"
std::string sentence_of(const Trigger& trigger);

}  // namespace clew
