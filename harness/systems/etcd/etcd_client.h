#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/client.h"
#include "harness/cluster.h"
#include "harness/systems/etcd/etcd_auth.h"
#include "harness/systems/etcd/etcd_known_bugs.h"
#include "harness/systems/leftovers.h"
#include "harness/systems/node_http.h"
#include "harness/systems/verb_table.h"

namespace clew {

inline constexpr std::uint16_t etcd_client_port = 2379;

inline std::string etcd_key_of(const Op& op) { return "clew/" + op.key; }

struct EtcdClientOptions {
  bool serializable = false;
  bool guarded_writes = false;
  Nanos read_timeout = std::chrono::hours(1);  // Of a read; the deadline counts, too.
  EtcdKnownBugs avoided{};
};

// A client of one etcd node over its v3 JSON gateway. One connection, dialled at
// the first call; each operation changes something by at most one request.
//   read   a linearizable range; with `serializable`, whatever the node has
//   write  a put; with `guarded_writes`, a transaction of that put and a read at
//          revision 1, which is refused as a whole once that was compacted
//   cas    a transaction: if value == old then put new; refused: compare-failed
//   acquire  a lease (asked for before, in a request of its own), then the lock of that
//            name; blocks until it is granted
//   acquire-fenced  its token is the revision at which it was seen to be held
//   release  unlocks what this client acquired last
//   watch    all changes from a revision on (the value; nil: from now), as long as the
//            deadline lets it: ok with [revision, key, value] in the order they came
//   announce [name, seconds]   puts the name below this key under a lease of that time, or keeps
//            the lease alive; withdraw deletes it; discover reads all names there
//   txn    a transaction that reads and writes the keys below this one; see txn_parts.h
//   list-append, rw-register   a transaction that reads all keys, and one that writes if none of
//            them has changed; see txn_steps.h
//   add, append, increment, enqueue, dequeue   a read, and a transaction that puts what becomes
//            of the value if nobody changed it since; see read_modify_write.h
// Values are any JSON. A text is stored as it is, unless it would read as something else; nil is a
// key that is not there.
class EtcdClient final : public Client {
 public:
  EtcdClient(Cluster& cluster, Node node, const EtcdClientOptions& options)
      : options_(options),
        leftovers_(leftovers_of(cluster)),
        auth_(cluster, node),
        http_(cluster, std::move(node), etcd_client_port) {}

  static std::vector<std::string> verbs() { return spoken().names(); }  // By name, as above.

  Completion invoke(const Op& op, Deadline deadline) override {
    return spoken().invoke(*this, op, deadline);
  }

  // For the clean-up of an existing cluster: "", or why not.
  std::string revoke_lease(const std::string& id, Deadline deadline);
  std::string delete_prefix(const Op& op, Deadline deadline);

 private:
  static const VerbTable<EtcdClient>& spoken();

  // Sends it by `send`, with the token.
  HttpResult authorized(HttpRequest request, Deadline deadline,
                        const std::function<HttpResult(const HttpRequest&)>& send);
  HttpResult ask(const std::string& path, const std::string& json, Deadline deadline);
  HttpResult look_up(const std::string& key, Deadline deadline);  // In base64.
  Completion read(const Op& op, Deadline deadline);
  Completion write(const Op& op, Deadline deadline);
  Completion cas(const Op& op, Deadline deadline);
  // Its number; empty: `why` there is none.
  std::string grant_lease(std::int64_t seconds, std::string& why, Deadline deadline);
  void note_lease(const std::string& id, std::int64_t seconds);
  Completion acquire(const Op& op, Deadline deadline);
  Completion release(const Op& op, Deadline deadline);
  Completion watch(const Op& op, Deadline deadline);
  Completion announce(const Op& op, Deadline deadline);
  Completion withdraw(const Op& op, Deadline deadline);
  Completion discover(const Op& op, Deadline deadline);
  Completion modify_held(const Op& op, Deadline deadline);
  Completion txn(const Op& op, Deadline deadline);
  Completion optimistic_txn(const Op& op, Deadline deadline);

  const EtcdClientOptions options_;
  Leftovers* const leftovers_;
  const EtcdAuth auth_;
  NodeHttp http_;
  std::string held_{};  // The key of the lock that it acquired, base64; empty: none.
  std::map<std::string, std::string> leases_{};  // By what it announced, in base64.
};

}  // namespace clew
