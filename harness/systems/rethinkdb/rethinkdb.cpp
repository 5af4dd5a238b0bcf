// RethinkDB: a store of documents whose tables are replicated, each with a Raft of its own for who
// is its primary replica. Nobody packages it for current systems, so the server is the user's.

#include <algorithm>
#include <array>
#include <atomic>

#include "harness/capabilities/leadership_transfer.h"
#include "harness/error.h"
#include "harness/net/dial.h"
#include "harness/node/process.h"
#include "harness/system.h"
#include "harness/systems/readiness.h"
#include "harness/systems/rethinkdb/rethinkdb_client.h"
#include "harness/systems/rethinkdb/rethinkdb_terms.h"
#include "harness/systems/servers.h"

namespace clew {
namespace {

constexpr ServerTable rethinkdb_table{
    .system = "rethinkdb", .label = "rethinkdb ", .oldest = "2.4", .newest = "2.4"};

class RethinkDb final : public System, public HasPrimary, public TransfersLeadership {
 public:
  static constexpr std::string_view name = "rethinkdb";
  static constexpr std::string_view summary =
      "a replicated store of documents, tried with 2.4.4; you bring the server";
  static constexpr std::array<OptionSpec, 7> options{{
      {"bin", OptionSpec::Kind::text, "rethinkdb",
       "the rethinkdb program to test: a path, or a name to look up in PATH"},
      {"durability", OptionSpec::Kind::text, "hard",
       "the durability of writes: hard or soft. A soft write is acknowledged before it is on disk"},
      {"heartbeat", OptionSpec::Kind::duration, "2s",
       "how long a server may be unresponsive before the others consider it dead. RethinkDB's own "
       "default is 10s"},
      {"node-arg", OptionSpec::Kind::many, "",
       "an extra argument for every server, such as --node-arg=--cache-size=500"},
      {"read-mode", OptionSpec::Kind::text, "majority",
       "the read mode: majority, single or outdated. The last two may return stale data, and "
       "single is RethinkDB's own default"},
      {"read-timeout", OptionSpec::Kind::duration, "1h",
       "the timeout of a read, if it is shorter than --op-timeout"},
      {"write-acks", OptionSpec::Kind::text, "majority",
       "how many replicas must have a write before it is acknowledged: majority or single"},
  }};

  explicit RethinkDb(const Options& given)
      : servers_(rethinkdb_table, given.text("bin")),
        client_{.read_mode = given.choice("read-mode", {"majority", "single", "outdated"}),
                .read_timeout = given.duration("read-timeout")},
        write_acks_(given.choice("write-acks", {"majority", "single"})),
        durability_(given.choice("durability", {"hard", "soft"})),
        heartbeat_(std::chrono::duration<double>(given.duration("heartbeat")).count()),
        node_args_(given.many("node-arg")) {
    if (heartbeat_ < 2) throw UsageError("--heartbeat: RethinkDB wants 2s or more");
  }

  void prepare(const std::filesystem::path& cache) override try {
    servers_.prepare(cache);
  } catch (const UsageError& e) {
    throw UsageError(std::string(e.what()) +
                     "; name a RethinkDB server that you have by --bin PATH");
  }
  std::string version() const override { return servers_.text(); }
  std::vector<std::string> speaks() const override { return RethinkDbClient::verbs(); }

  // The manual, "Consistency guarantees". Reads in the weaker modes show what one replica has in
  // memory: also a change that no majority will ever have.
  Promise promise(bool power_fails) const override {
    if (write_acks_ != "majority")
      return {Guaranteed::lost_writes, "a write counts when one replica has it, which may be lost"};
    if (power_fails && durability_ != "hard")
      return {Guaranteed::lost_writes, "a write counts before it is on a disk"};
    if (client_.read_mode != "majority")
      return {Guaranteed::lost_writes,
              "a read in the mode " + client_.read_mode +
                  " goes to one replica, which may return stale or uncommitted data"};
    return {};
  }
  std::vector<std::string> other_modes() const override {
    return {"--read-mode=single", "--read-mode=outdated", "--write-acks=single",
            "--durability=soft"};
  }

  std::vector<Service> services(Cluster& cluster, const Node& node) override {
    Command command{.argv = {servers_.program(node).string(), "--directory",
                             (cluster.data_dir(node) / "rethinkdb").string(), "--server-name",
                             node.name, "--no-default-bind", "--bind", node.address,
                             "--canonical-address", node.address, "--no-http-admin",
                             "--no-update-check", "--cache-size", "100", "--cores", "2"}};
    // It serves clients once one of these has answered.
    for (const Node& other : cluster.nodes())
      if (other.id != node.id)
        command.argv.insert(command.argv.end(), {"--join", url_host(other.address) + ":29015"});
    command.argv.insert(command.argv.end(), node_args_.begin(), node_args_.end());
    return {{.command = std::move(command)}};
  }

  void await_ready(Cluster& cluster, Deadline deadline) override {
    await_readiness(cluster, "RethinkDB", deadline,
                    [&] { return find_obstacle(cluster, deadline); });
  }

  std::unique_ptr<Client> connect(Cluster& cluster, const Node& node) override {
    return std::make_unique<RethinkDbClient>(cluster, node, client_);
  }

  // The primary replica of the registers. There is no number that tells an older claim from a newer
  // one.
  std::optional<Leadership> leadership(Cluster& cluster, const Node& node,
                                       Deadline deadline) override {
    const ReqlResult status = RethinkDbNode(cluster, node).ask(reql::table_status(), deadline);
    const Value* shards = status.atom_value().find("shards");
    if (shards == nullptr || !shards->is_list() || shards->as_list().empty()) return std::nullopt;
    const Value* primaries = shards->as_list().front().find("primary_replicas");
    if (primaries == nullptr || !primaries->is_list()) return std::nullopt;
    Leadership claim;
    for (const Value& primary : primaries->as_list())
      if (primary.is_text() && (claim.leader.empty() || primary == Value(node.name)))
        claim.leader = primary.as_text();
    return claim;
  }

  // Cutting links does not choose a primary: the configured one takes over again when it returns.
  std::string transfer_leadership(Cluster& cluster, const std::string& /*group*/,
                                  const Node& leader, const Node& to, Deadline deadline) override {
    const ReqlResult done =
        RethinkDbNode(cluster, leader).ask(reql::set_primary(to.name), deadline);
    if (changed(done)) return {};
    return leader.name + ": " + (done.is_good() ? to_json(done.atom_value()) : done.error);
  }

  SystemFacts facts() const override {
    // errors.cc report_fatal_error: an assertion did not hold, or a file is not what was written.
    return {.alarms = {{.text = "Error in thread ", .anomaly = "panicked"}},
            .known_bugs = {{.fingerprint = "*",
                            .reason = "a broken handshake leaves a peer without an address",
                            .text = "peer.ips().size() > 0"}}};
  }

 private:
  // Empty when all is well: all servers know each other, the table is there, all its replicas are
  // ready, and a majority read through each server succeeds.
  std::string find_obstacle(Cluster& cluster, Deadline deadline) {
    const auto soon = [deadline] {
      return std::min(deadline, Clock::now() + std::chrono::seconds(2));
    };
    for (const Node& node : cluster.nodes()) {
      const ReqlResult known = RethinkDbNode(cluster, node).ask(reql::servers(), soon());
      if (!known.is_good()) return node.name + " does not respond: " + known.error;
      if (known.values.size() != cluster.nodes().size()) return node.name + " misses another";
    }
    RethinkDbNode first(cluster, cluster.nodes().front());
    if (const std::string why = set_up(first, cluster.nodes().size(), soon); !why.empty())
      return why;
    const ReqlResult replicas = first.ask(reql::await_replicas(1), soon());
    if (!replicas.is_good()) return "replicas are not ready: " + replicas.error;
    for (const Node& node : cluster.nodes()) {
      const Completion done =
          RethinkDbClient(cluster, node, {}).invoke({.f = "read", .key = "ready"}, soon());
      if (done.kind != Kind::ok) return node.name + " serves no majority read: " + done.error;
    }
    return {};
  }

  // Once: who asks a server that does not know the table yet would get a second one of that name.
  template <class Soon>
  std::string set_up(RethinkDbNode& server, std::size_t nodes, const Soon& soon) {
    if (is_set_up_) return {};
    // These two may be there by an attempt whose answer was lost.
    server.ask(reql::make_database(), soon());
    const ReqlResult made = server.ask(reql::make_table(static_cast<std::int64_t>(nodes)), soon());
    for (const Value& change :
         {reql::configure_table(write_acks_, durability_), reql::set_heartbeat(heartbeat_)})
      if (const ReqlResult done = server.ask(change, soon()); !changed(done))
        return "cannot set up the table: " + (made.is_good() ? done.error : made.error);
    is_set_up_ = true;
    return {};
  }

  static bool changed(const ReqlResult& result) {
    const Value* errors = result.atom_value().find("errors");
    return errors != nullptr && *errors == Value(0);
  }

  Servers servers_;
  const RethinkDbClientOptions client_;
  const std::string write_acks_;
  const std::string durability_;
  const double heartbeat_;  // In seconds.
  const std::vector<std::string> node_args_;
  std::atomic<bool> is_set_up_ = false;
};

const Register<System, RethinkDb> rethinkdb_registered;

}  // namespace
}  // namespace clew
