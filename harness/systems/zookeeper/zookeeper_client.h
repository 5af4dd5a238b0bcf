#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/client.h"
#include "harness/cluster.h"
#include "harness/systems/verb_table.h"
#include "harness/systems/zookeeper/zookeeper_connection.h"

namespace clew {

inline constexpr std::uint16_t zookeeper_port = 2181;
inline constexpr const char* zookeeper_root = "/clew";  // Above all nodes of the clients.

// How reads are asked, from the strongest.
enum class ZookeeperReads : std::uint8_t {
  quorum,  // Behind a write of their own, which a majority must take.
  watch,   // As quorum, but from a copy of the client, for as long as its watch has not fired.
  sync,    // Behind a sync: the server catches up with whoever leads it.
  local,   // The server tells what it has.
};

struct ZookeeperClientOptions {
  ZookeeperReads reads = ZookeeperReads::quorum;
  Nanos read_timeout = std::chrono::milliseconds(500);
  Nanos lease = std::chrono::seconds(5);  // The session timeout to request.
};

// A client of one server. A value is the data of a znode; nil is one without data, or none.
//   read     see ZookeeperReads
//   write    a set; where there is no such node, then a create
//   cas      a read, and a set that holds only where the node still has the version that was read
//   acquire  creates an ephemeral node, which ends with the session
//   acquire-fenced  its token is the zxid of that node
//   release  deletes it, in the same session
class ZookeeperClient final : public Client {
 public:
  ZookeeperClient(Cluster& cluster, Node node, const ZookeeperClientOptions& options)
      : cluster_(cluster), node_(std::move(node)), options_(options) {}
  ZookeeperClient(const ZookeeperClient&) = delete;
  ZookeeperClient& operator=(const ZookeeperClient&) = delete;
  ~ZookeeperClient() override;  // On an existing cluster it closes its session.

  static std::vector<std::string> verbs() { return spoken().names(); }  // By name, as above.

  Completion invoke(const Op& op, Deadline deadline) override {
    return spoken().invoke(*this, op, deadline);
  }
  // Makes the node above all others, unless it is there. "", or why not.
  std::string make_root(Deadline deadline);
  std::string delete_key(const std::string& key, Deadline deadline);  // Likewise.

 private:
  static const VerbTable<ZookeeperClient>& spoken();

  struct Found {
    std::optional<Znode> node{};  // Nothing: there is none.
    std::int64_t zxid = 0;        // The last change that the answer knows of.
    std::string error{};          // Why nothing is known.
  };

  std::string begin_session(Deadline deadline);  // Why not; empty: session_ is there.
  ZookeeperResult ask(const std::vector<ZookeeperRequest>& requests, Deadline deadline);
  Found look_up(const Op& op, Deadline deadline);
  std::optional<Found> copy_of(const Op& op, Deadline deadline);
  Completion change(const Op& op, const ZookeeperRequest& request, bool creates, Deadline deadline);

  Completion read(const Op& op, Deadline deadline);
  Completion write(const Op& op, Deadline deadline);
  Completion cas(const Op& op, Deadline deadline);
  Completion acquire(const Op& op, Deadline deadline);
  Completion release(const Op& op, Deadline deadline);

  Cluster& cluster_;
  const Node node_;
  const ZookeeperClientOptions options_;
  const bool closes_session_ = cluster_.is_existing();
  std::optional<ZookeeperSession> session_;
  std::map<std::string, Znode> copies_;  // By path: nodes that the session watches.
  std::int64_t seen_ = 0;                // The last change that this client knows of.
};

}  // namespace clew
