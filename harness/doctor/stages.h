#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "harness/doctor/checkup.h"

// The stages of examine(). Each reports its tables to the Checkup, and may throw ServerExited.
namespace clew::doctor {

inline constexpr const char* leader_benefit =
    "aims faults at the leader, and finds bugs in elections and log replication";

inline constexpr const char* redirect_advice =
    "; let the servers advertise {address} or a host name of theirs, with the port of [client]";

// The key that says what a request to a node sends: ".request".
std::string request_key(const RequestTemplate& request);
// Its table and its key in Description::lines: "[[setup]] 2" and "setup.1".
std::pair<std::string, std::string> names_of(const Description& file, const StartStep& step);

enum class Start : std::uint8_t {
  failed,
  responds,  // The cluster is up, but the table of reads or of writes is wrong.
  serves,
};
// [service], [[setup]], [[ready]] and the port of [client].
Start check_start(Checkup& checkup);

// Why `node` does not respond on the port that `key` gives, or to `request` there.
Line explain_silence(Checkup& checkup, const Node& node, const std::string& table,
                     const std::string& key, const RequestTemplate* request);
// A list that names a port on which the first node does not listen.
std::optional<Line> wrong_peer_port(Checkup& checkup);
bool listens_anywhere(Checkup& checkup, const Node& node);

// The tables of [client]. False if reads or writes do not work.
bool check_operations(Checkup& checkup);
void check_workloads(Checkup& checkup);
// Why the response to an operation does not count as a success.
Line explain_error(Checkup& checkup, const Exchange& exchange);

// Fills Checkup::reigns, also from a table that it only suggests.
void check_leader(Checkup& checkup);
void check_leader_after_kill(Checkup& checkup, const Node& killed);
// What those two do for a system with groups.
void check_groups(Checkup& checkup);
void check_groups_after_kill(Checkup& checkup, const Node& killed);
// '"1", "2", "3", "4", "5" and 7 more'. The quotes show what a pattern takes for a part of a name.
std::string few_groups(std::vector<std::string> names);
void note_leader(Checkup& checkup);  // Adds the present reign, if one was known before.

// The response rules while the followers are paused and after a kill of the leader. False if the
// cluster is not whole again afterwards.
bool check_outages(Checkup& checkup);

void check_alarms(Checkup& checkup);  // Before any fault.
void check_log(Checkup& checkup);
void check_state(Checkup& checkup);
void check_upkeep(Checkup& checkup);  // And [stacks].
void check_members(Checkup& checkup);

void suggest_jvm_flags(Checkup& checkup);
void list_missing(Checkup& checkup);
void list_untried(Checkup& checkup);

}  // namespace clew::doctor
