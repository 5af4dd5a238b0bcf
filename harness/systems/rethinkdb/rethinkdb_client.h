#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/client.h"
#include "harness/cluster.h"
#include "harness/systems/rethinkdb/rethinkdb_connection.h"
#include "harness/systems/verb_table.h"

namespace clew {

inline constexpr std::uint16_t rethinkdb_port = 28015;

struct RethinkDbClientOptions {
  std::string read_mode = "majority";          // Or single, outdated.
  Nanos read_timeout = std::chrono::hours(1);  // Of a read; the deadline counts, too.
};

// What an answer means: to a read of `key`, and to an operation that changes one document.
Completion rethinkdb_read(const ReqlResult& result, const std::string& key);
Completion rethinkdb_written(const ReqlResult& result, const Op& op);

// What is asked of one node, over a connection that is made and logged in at the first query, and
// again once it cannot be used any more. A query goes out at most once.
class RethinkDbNode {
 public:
  RethinkDbNode(Cluster& cluster, Node node) : cluster_(cluster), node_(std::move(node)) {}
  ReqlResult ask(const Value& term, Deadline deadline);

 private:
  Cluster& cluster_;
  const Node node_;
  std::optional<RethinkDbConnection> connection_{};
};

// A client of one RethinkDB server, which passes on to the primary replica what only that can do.
//   read   a get in the chosen mode
//   write  an insert that replaces, or a delete
//   cas    an update or a replace that compares, in one atomic step
//   delete, increment, append   one atomic change each
// Values are any JSON, kept as text; nil is a document that is not there.
class RethinkDbClient final : public Client {
 public:
  RethinkDbClient(Cluster& cluster, const Node& node, RethinkDbClientOptions options)
      : options_(std::move(options)), server_(cluster, node) {}

  static std::vector<std::string> verbs() { return spoken().names(); }  // By name, as above.

  Completion invoke(const Op& op, Deadline deadline) override {
    return spoken().invoke(*this, op, deadline);
  }

 private:
  static const VerbTable<RethinkDbClient>& spoken();

  Completion read(const Op& op, Deadline deadline);
  Completion write(const Op& op, Deadline deadline);
  Completion cas(const Op& op, Deadline deadline);
  Completion accumulate(const Op& op, Deadline deadline);

  const RethinkDbClientOptions options_;
  RethinkDbNode server_;
};

}  // namespace clew
