#pragma once

#include <array>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/alarm.h"
#include "harness/clock.h"
#include "harness/known_issue.h"
#include "harness/promise.h"
#include "harness/system.h"
#include "harness/systems/described/described_container.h"
#include "harness/systems/described/described_tls.h"
#include "harness/systems/described/response_place.h"
#include "harness/systems/described/template_text.h"
#include "harness/systems/existing_cluster.h"
#include "harness/value.h"

namespace clew {

// An answer that has all of what this says.
struct AnswerRule {
  // The HTTP statuses that a rule without a status matches.
  enum class Reach : std::uint8_t {
    success,        // 2xx.
    client_errors,  // 4xx too, except those that reject the caller: 401, 403, 407, 408, 429.
    any,
  };

  int status = 0;       // 0: those of `reach`.
  std::string text{};   // Somewhere in the body.
  std::string words{};  // Of Redis: how an error begins, or all of an answer that is none.
  ResponsePlace at{};
  bool missing = false;       // There is nothing at that place.
  bool something = false;     // It is not nil.
  std::optional<Value> is{};  // What is there; nothing: whatever it is.
  Reach reach = Reach::success;
  // Of a `fail` rule: where the response names the leader.
  ResponsePlace leader_at{};
  std::string leader_header{};  // In lower case.
  int line = 0;                 // 0: it is a default.

  bool names_leader() const { return !leader_at.empty() || !leader_header.empty(); }
  // Whether it identifies a response by a message or a code, not just by its shape.
  bool names_error() const { return !text.empty() || (is && !is->is_bool()); }
  // As a file would have it: 404, or { status = 200, missing = "/kvs" }.
  std::string toml() const;
};

// What is sent: a request of HTTP, or the words of a Redis command. Outside [client], it may also
// be a command to run or an operation of the client program.
struct RequestTemplate {
  std::string method{};
  Template path{}, body{};
  std::vector<std::pair<std::string, Template>> headers{};
  std::vector<Template> words{};
  std::vector<Template> command{};
  std::string operation{};                        // `body` is its value.
  std::uint16_t port = 0;                         // 0: that of the clients.
  std::optional<DescribedContainer> container{};  // `command` runs in it, beside the clients.
  std::optional<std::string> inside{};  // Or in the node's container of this service; "": its last.
  int line = 0;                         // Of `inside`.

  bool is_redis() const { return !words.empty(); }
  bool uses(std::string_view variable) const;
};

// Where the response to a range read has its items, and each item its parts.
struct ItemPlaces {
  ResponsePlace each_at{};
  std::string key_at{};
  bool key_base64 = false;
  std::string modified_at{};  // Empty: not reported.
};

// How one verb is asked, and what the answers mean. The first list with a rule that fits counts, in
// this order; without one nobody knows whether it took effect.
struct DescribedVerb {
  RequestTemplate request{};
  std::vector<AnswerRule> fail{};     // Certainly no effect, now or later.
  std::vector<AnswerRule> refused{};  // The comparison of a cas did not hold.
  std::vector<AnswerRule> absent{};   // There is no such key.
  std::vector<AnswerRule> ok{};
  bool fails_if_redirected = false;  // Else the node may have passed it on before it redirected.
  ResponsePlace value_at{};
  bool value_base64 = false;
  bool has_value = false;  // Else the answer to a change is what was asked for.
  Nanos timeout{};         // 0: only the run's own.
  int line = 0;
  ResponsePlace revision_at{};        // Empty: not reported.
  std::optional<ItemPlaces> items{};  // Of a range read; `value_at` is then within each item.
  bool keeps_empty_text = false;      // Otherwise "" means that there is no value.
};

// The operation that reads a key from one node's own replica. No workload uses it.
inline constexpr const char* local_read = "local-read";

inline bool is_range_read(std::string_view verb) { return verb == "range" || verb == "scan"; }
inline bool is_read_only(std::string_view verb) {
  return verb == "read" || verb == "poll" || verb == local_read || is_range_read(verb);
}

// How a node reports what its replica holds.
struct StateRequest {
  RequestTemplate request{};
  // Without `hash_at` the whole body is the state.
  ResponsePlace hash_at{}, revision_at{}, compacted_at{};
  int line = 0;
};

struct DescribedService {
  std::string name{};
  std::vector<Template> command{};
  std::vector<std::pair<std::string, Template>> environment{};
  std::vector<std::pair<std::string, Template>> files{};
  std::vector<std::pair<std::string, Template>> globals{};  // By symbol.
  std::uint16_t ready_port = 0;  // The next service waits until somebody listens there; 0: no.
  int line = 0;
  std::vector<Template> setup{};  // Runs on the node before a start with an empty data folder.
  bool shares_tmp = false;
  std::string user{};
  std::vector<std::string> roles{};               // Empty: every node runs it.
  std::optional<DescribedContainer> container{};  // It has `user` and `environment` then.
};

// `role` is null where there are no roles.
bool runs_on(const DescribedService& service, const NodeRole* role);

// A [[setup]] or a [ready]: it is tried after a start until it succeeds.
struct StartStep {
  enum class On : std::uint8_t { first, any, others, all };

  std::string name{};
  RequestTemplate request{};
  std::vector<AnswerRule> ok{};  // Empty: any success.
  std::string log{};             // In place of a request: a regular expression for a line.
  On on = On::all;
  bool via_first = false;  // The first node gets the request about each of those.
  int line = 0;
  bool is_setup = false;
  std::string role{};  // `on` is among its nodes. Empty: those that have clients.
  bool follows_each_start = false;
  std::vector<std::pair<std::string, ResponsePlace>> keep{};  // By variable.
};

// What is said of each node, put together: {peers}.
struct DescribedList {
  std::string name{};
  Template each{};
  std::string between = ",";
  bool others = false;  // Of the other nodes only.
  bool voters = false;  // In a membership change, of the voters that it leaves.
  std::string role{};   // Of its nodes only.
};

// A variable that differs between the node that founds the cluster and those that join it, or
// between all nodes of a role.
struct DescribedVariable {
  std::string name{};
  Template first{}, others{};
  std::vector<Template> each{};  // By {index}, in place of those.
  std::string role{};            // Of `each`; on other nodes it is empty.
};

// An option of the command line that sets a variable.
struct DescribedOption {
  std::string name{}, help{};
  bool flag = false;
  std::string value{};   // Of a flag: when it is given. Else what it has by default.
  bool program = false;  // It names one, as in the user's shell, and a run needs it.
  bool script =
      false;  // It has arguments, of which the first may name a script in the current folder.
};

// A version of the server, and where it is: {program}.
struct DescribedVersion {
  std::string name{};
  std::string program{};  // Of one that is fetched the place in its folder.
  std::string fetch{};    // A line for sh, which runs in that folder; empty: it is there.
  std::string sha256{};   // Of `program`; empty: any.
};

struct LeaderQuestion {
  RequestTemplate request{};
  ResponsePlace term_at{};
  ResponsePlace leader_at{};  // Who leads, by name or address; true: who was asked.
  ResponsePlace me_at{};      // Who was asked, as the answer calls the leader; empty: not told.
  std::vector<AnswerRule> leads{};  // Or: who answers so leads.
};

// The keys of [leader] for a system with several groups.
struct GroupsQuestion {
  std::vector<std::string> names{};  // The request is for one of these, as {group}.
  bool are_keys = false;             // Or for a key, since each is a group.
  ResponsePlace each_at{};           // Or one response lists all. Then places are in an entry.
  ResponsePlace name_at{}, replicas_at{};
  std::optional<RequestTemplate> key_request{};  // Which group has {key}.
  ResponsePlace key_group_at{};

  bool lists_all() const { return names.empty() && !are_keys; }
  // A name for {group} in a request that only has to show that a node responds.
  std::string any() const { return names.empty() ? "clew-ready" : names.front(); }
};

enum class JoinOrder : std::uint8_t { add_then_start, start_then_add, by_itself };
inline constexpr std::array join_order_names{"add-then-start", "start-then-add", "by-itself"};

// {id} grows by this much each time that a node joins, so that it still tells the node.
inline constexpr std::int64_t fresh_id_step = 1000;

// Who belongs to the cluster, and how that is changed while it runs.
struct MembersQuestion {
  RequestTemplate list{};
  ResponsePlace each_at{};
  ResponsePlace voters_at{};  // A list of ids; the other members are learners. Empty: not told.
  // JSON pointers in each entry: its id, its node's address or name, and what is there only of a
  // learner, or only once it has started. Empty: not told.
  std::string id_at{}, node_at{}, learner_at{}, started_at{};
  JoinOrder join = JoinOrder::add_then_start;
  std::map<std::string, RequestTemplate> changes{};  // add, add-learner, promote, remove, transfer
  std::string joining{};  // {joining} of who joins others; of the rest it is empty.
};

// What it promises at most: always, with a flag, with a value of another option, or where machines
// lose what was not fsynced.
struct DescribedPromise {
  std::string option{};  // Empty: always, or `power_fails`.
  std::string value{};   // Empty: of a flag.
  bool power_fails = false;
  Promise promise{};
};

// The isolation level of its transactions, which may depend on one option.
struct DescribedIsolation {
  std::string always{};  // Where no other entry applies; empty: none is declared.
  std::string option{};
  std::map<std::string, std::string> by_value{};  // Of a flag, the value is "".
};

// A system under test as a TOML file tells it; docs/reference/system-file.md explains the keys.
struct Description {
  std::string name{};                // As it is typed: "stores/my.toml".
  std::string title{};               // For people: "my".
  std::filesystem::path file{};      // For messages.
  std::filesystem::path folder{};    // {here}
  std::filesystem::path env_file{};  // Has the variables that our environment lacks; empty: none.
  bool says_folder = false;          // It was kept by a run: its folder is no longer its own.
  std::string text{};                // The whole file.
  std::string summary{};
  std::string version{};
  std::vector<Template> version_command{};   // Prints the version; empty: `version` is it.
  std::vector<DescribedVersion> versions{};  // The last one is tested where none is asked for.
  std::vector<DescribedOption> options{};
  std::vector<DescribedList> lists{};
  std::vector<DescribedVariable> variables{};
  bool starts_in_order = false;
  std::vector<ExistingNode> existing{};  // It runs already; else there are services.
  std::optional<DescribedTls> tls{};
  std::vector<DescribedService> services{};
  SystemFacts facts{};
  std::vector<KnownIssue> known_issues{};
  std::vector<DescribedPromise> promises{};  // The weakest that applies counts.
  DescribedIsolation isolation{};
  bool single_server = false;
  std::uint16_t port = 0;                  // Of the clients.
  std::map<std::string, int> speaks{};     // What clients understand, and the line that says so.
  std::vector<Template> client_command{};  // A program that is the client; else there are requests:
  std::map<std::string, DescribedVerb> verbs{};
  std::vector<Template> login{};  // The first Redis command of each connection; empty: none.
  std::optional<LeaderQuestion> leader{};                // Of the leading role.
  std::map<std::string, LeaderQuestion> role_leaders{};  // Of other roles.
  std::optional<GroupsQuestion> groups{};                // Of the leading role.
  std::optional<MembersQuestion> members{};              // Only with a leader.
  std::optional<StateRequest> state{};
  std::optional<RequestTemplate> compact{}, defragment{};
  std::vector<ServerSetting> settings{};  // The first value of each is its default.
  std::size_t largest_value = 0;
  bool raised_load = false;
  bool verified = false;             // A wrong result of a trial request is no mistake in the file.
  std::vector<Untested> unusable{};  // Operations whose tables lack what a workload needs.
  std::vector<StartStep> start_steps{};
  std::optional<RequestTemplate> stacks{};
  std::vector<std::pair<std::string, Template>> client_environment{};
  std::optional<DescribedContainer> client_container{};
  // By role: the earlier roles and nodes that must be ready before it starts. "": all earlier
  // roles.
  std::map<std::string, std::vector<std::string>> awaited{};
  std::vector<std::string> kept{};           // The variables that [[setup]] steps fill.
  std::vector<std::string> ordered_roles{};  // Their nodes start one after the other.
  // As in [roles]. `facts` has none where they come down to equal nodes.
  std::vector<NodeRole> written_roles{};
  std::map<std::string, std::string> defaults{};  // Of options of clew test.

  // What stands for an option of another tool, by "--name" or "--name=value".
  std::map<std::string, std::vector<std::string>> aliases{};
  bool has_fresh_ids = false;          // Its servers are told their {id}.
  std::map<std::string, int> lines{};  // Of each table and key: "client.read.value", "setup.0.ok".

  bool has_client_program() const { return !client_command.empty() || client_container; }

  // The line of a key of `lines`, or of the nearest table around it; 0 if there is none.
  int line_of(std::string key) const;

  // The variables of a service, and of a request to a node.
  std::vector<std::string> node_variables() const;

  // Where a node listens for clients: "10.88.0.1:8080", without a port where the file has none.
  std::string client_address(const Node& node) const;
  // "my.toml:12"
  std::string place(int line) const { return file.string() + ":" + std::to_string(line); }
};

// Throws UsageError with file, line, what is wrong and how to mend it.
Description read_description(const std::filesystem::path& file);

}  // namespace clew
