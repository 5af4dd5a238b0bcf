#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/client.h"
#include "harness/cluster.h"
#include "harness/systems/leftovers.h"
#include "harness/systems/node_http.h"
#include "harness/systems/verb_table.h"

namespace clew {

inline constexpr std::uint16_t consul_http_port = 8500;

struct ConsulClientOptions {
  std::string consistency = "consistent";      // Of reads: default, consistent, stale.
  Nanos read_timeout = std::chrono::hours(1);  // Of a read; the deadline counts, too.
  Nanos lock_delay{};  // For so long nobody gets a lock whose session ended.
};

struct ConsulEntry {
  Value value{};
  std::uint64_t index = 0;  // Of its last change; 0: there is no such key.
  std::string session{};    // That has locked it.
};

// A client of one Consul server over its HTTP API. One connection, dialled at the first call; each
// operation changes something by at most one request.
//   read   a GET in the chosen mode
//   write  a PUT
//   delete, range   a DELETE; a GET with ?recurse
//   cas    a consistent GET, which tells the value and its index; then a PUT that holds only
//          where the key still has that index
//   txn    a GET of the keys below this one, and a transaction that holds only where those that it
//          is about still have their indexes; see txn_parts.h
//   list-append, rw-register   the same, but a read-only transaction fetches just their keys; see
//          txn_steps.h
//   add, append, increment, enqueue, dequeue   likewise: see read_modify_write.h
//   acquire  locks the key for this client's session, if nobody has it: does not wait
//   acquire-fenced  its token is the key's index, read while it is held
//   release  unlocks what this client acquired last
//   announce [name, seconds]  passes the TTL check of that instance of a service at this agent,
//   where
//          it is registered as critical first; withdraw deregisters it. Agents tell the catalog
//          when they can, so both are ok only once a consistent read has seen them there
//   discover  the instances whose checks pass, in the chosen mode
// Values are any JSON, texts as they are; nil is a key that is not there.
class ConsulClient final : public Client {
 public:
  ConsulClient(Cluster& cluster, const Node& node, ConsulClientOptions options)
      : options_(std::move(options)),
        leftovers_(leftovers_of(cluster)),
        node_(node.name),
        http_(cluster, node, consul_http_port) {}

  static std::vector<std::string> verbs() { return spoken().names(); }  // By name, as above.

  Completion invoke(const Op& op, Deadline deadline) override {
    return spoken().invoke(*this, op, deadline);
  }

 private:
  static const VerbTable<ConsulClient>& spoken();

  struct Found {
    std::optional<ConsulEntry> entry{};
    std::string error{};  // Why there is none.
  };
  Found look_up(const std::string& key, const std::string& consistency, Deadline deadline);
  // Leaves `value` behind; `condition` as in "cas=7", or empty.
  Completion leave(const Op& op, const Value& value, const std::string& condition,
                   Deadline deadline);

  Completion read(const Op& op, Deadline deadline);
  Completion write(const Op& op, Deadline deadline);
  Completion cas(const Op& op, Deadline deadline);
  Completion range(const Op& op, Deadline deadline);
  Completion modify_held(const Op& op, Deadline deadline);
  using Entries =
      std::vector<std::pair<std::string, ConsulEntry>>;  // In the order of the response.
  std::optional<Entries> look_below(const std::string& prefix, std::string& why, Deadline deadline);
  Completion txn(const Op& op, Deadline deadline);
  Completion optimistic_txn(const Op& op, Deadline deadline);
  // Writes the keys that `used` maps to true, if all of its keys still have their indexes.
  Completion commit(const std::map<std::string, bool>& used,
                    std::map<std::string, ConsulEntry> after, Value response, Deadline deadline);
  Completion acquire(const Op& op, Deadline deadline);
  Completion release(const Op& op, Deadline deadline);
  Completion announce(const Op& op, Deadline deadline);
  Completion withdraw(const Op& op, Deadline deadline);
  Completion discover(const Op& op, Deadline deadline);
  Completion passing(const std::string& service, const std::string& consistency, Deadline deadline);
  Completion tell_agent(const Op& op, const std::string& path, const Value& name,
                        Deadline deadline);
  std::string begin_session(Deadline deadline);  // Why not; empty: it has begun.

  const ConsulClientOptions options_;
  Leftovers* const leftovers_;
  const std::string node_;
  NodeHttp http_;
  std::string instance_{};    // That it registered last.
  std::string session_{};     // Under which it locks; empty: none yet.
  Deadline session_asked_{};  // When it was asked for.
};

// Removes a run's sessions, keys and services from an existing cluster. "", or why not.
std::string remove_consul_leftovers(Cluster& cluster, const Node& via, Leftovers& leftovers);

}  // namespace clew
