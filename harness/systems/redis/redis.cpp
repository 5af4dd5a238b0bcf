// Redis with Sentinel: one master, copies that follow it, and a Sentinel beside each that votes for
// a new master when the old one is silent. The copies follow later than the client is told: what a
// master acknowledged is lost when another one takes over. Its manual says so.

#include <algorithm>
#include <array>
#include <set>

#include "harness/error.h"
#include "harness/node/process.h"
#include "harness/system.h"
#include "harness/systems/readiness.h"
#include "harness/systems/redis/redis_client.h"
#include "harness/systems/redis/redis_errors.h"
#include "harness/systems/servers.h"

namespace clew {
namespace {

// Debian's server is a link to a program of redis-tools.
constexpr std::array<ServerSource, 2> redis_sources{
    {{.versions = "7.0.15",
      .package = "redis-server redis-tools libjemalloc2 liblzf1 libssl3 libatomic1",
      .program = "usr/bin/redis-server",
      .suite = "bookworm"},
     {.kind = ServerSource::Kind::conda,
      .versions = "6.2.6 7.2.11 7.4.7 8.8.0",
      .package = "redis-server",
      .program = "bin/redis-server"}}};
constexpr ServerTable redis_table{.system = "redis",
                                  .oldest = "6.2",
                                  .newest = "8.8",
                                  .sources = redis_sources,
                                  .usual = "7.0.15"};

class Redis final : public System, public HasPrimary, public HasVersions, public ReadsLocally {
 public:
  static constexpr std::string_view name = "redis";
  static constexpr std::string_view summary =
      "Redis with Sentinel, 6.2 to 8.8: writes may be lost when a new master takes over";
  static constexpr std::array<OptionSpec, 4> options{{
      {"bin", OptionSpec::Kind::text, "",
       "the redis-server program to test; default: Debian's, which clew downloads"},
      {"down-after", OptionSpec::Kind::duration, "1s",
       "how long the master may be unresponsive before a Sentinel considers it down"},
      {"replicas", OptionSpec::Kind::number, "0",
       "treat a write as acknowledged only once WAIT confirms that this many replicas have it"},
      {"node-arg", OptionSpec::Kind::many, "",
       "an extra argument for every server, such as --node-arg='--min-replicas-to-write 1'"},
  }};

  explicit Redis(const Options& given)
      : servers_(redis_table, given.text("bin")),
        down_after_(
            std::chrono::duration_cast<std::chrono::milliseconds>(given.duration("down-after"))),
        client_{.replicas = given.number("replicas")},
        node_args_(given.many("node-arg")) {
    if (down_after_.count() < 1) throw UsageError("--down-after: must be at least 1ms");
    if (client_.replicas < 0) throw UsageError("--replicas: must be 0 or more");
    servers_.ask_versions_by(version_of);
  }

  void prepare(const std::filesystem::path& cache) override { servers_.prepare(cache); }
  std::string version() const override { return servers_.text(); }
  std::vector<std::string> speaks() const override { return RedisClient::verbs(); }
  std::size_t largest_value() const override { return 1'000'000; }
  // With --replicas, too: the next master need not be one of those that had the write.
  Promise promise(bool /*power_fails*/) const override {
    return {Guaranteed::lost_writes,
            "replication is asynchronous, so a new master may lack acknowledged writes"};
  }

  std::vector<Service> services(Cluster& cluster, const Node& node) override {
    const std::filesystem::path folder = cluster.machine(node).folder();
    const std::filesystem::path program = servers_.program(node);
    Command server{.argv = {program.string(), (folder / "redis.conf").string()},
                   .env = libraries_of(program)};
    server.argv.insert(server.argv.end(), node_args_.begin(), node_args_.end());
    // Both write into their files who is the master by now.
    return {
        {.name = "redis",
         .command = std::move(server),
         .files = {{.path = "redis.conf", .text = server_file(cluster, node), .once = true}}},
        {.name = "sentinel",
         .command = {.argv = {program.string(), (folder / "sentinel.conf").string(), "--sentinel"},
                     .env = libraries_of(program)},
         .files = {{.path = "sentinel.conf", .text = sentinel_file(cluster, node), .once = true}}}};
  }

  void await_ready(Cluster& cluster, Deadline deadline) override {
    await_readiness(cluster, "Redis", deadline, [&] { return find_obstacle(cluster, deadline); });
  }

  std::unique_ptr<Client> connect(Cluster& cluster, const Node& node) override {
    return std::make_unique<RedisClient>(cluster, node, client_);
  }
  std::unique_ptr<Client> connect_locally(Cluster& cluster, const Node& node) override {
    return std::make_unique<RedisClient>(cluster, node, RedisClientOptions{.local = true});
  }

  // As the Sentinel of the node has it: a master that was replaced does not know.
  std::optional<Leadership> leadership(Cluster& cluster, const Node& node,
                                       Deadline deadline) override {
    const RedisReply state = sentinel_state(cluster, node, deadline);
    if (state.items.empty()) return std::nullopt;
    Leadership claim{.term = std::strtoll(state.field("config-epoch").c_str(), nullptr, 10)};
    for (const Node& each : cluster.nodes())
      if (each.address == state.field("ip")) claim.leader = each.name;
    return claim;
  }

  Servers& servers() override { return servers_; }
  std::string why_no_step(const std::string& /*from*/, const std::string& /*to*/) const override {
    return "Redis wants its master to be upgraded last, and clew does not see to that";
  }
  std::optional<std::string> running_version(Cluster& /*cluster*/, const Node& /*node*/,
                                             Deadline /*deadline*/) override {
    return std::nullopt;
  }

  // The manuals of EXPIRE and of Sentinel say that they depend on the computer's time.
  SystemFacts facts() const override {
    return {.alarms = redis_alarms(),
            // Sentinel replaces only a master that does not answer its pings.
            .lacks = {"gray-failure-tolerance", "skew-tolerance"},
            // aof.c flushAppendOnlyFile: the line before it has the error.
            .exits_by_design = {
                "Can't recover from AOF write error",
                // server.c processCommand: a replica panics then, in a long report.
                "Error writing to the AOF file\n=== REDIS BUG REPORT START",
                "Replica was unable to write command to disk\n=== REDIS BUG REPORT END"}};
  }

 private:
  // Those that were fetched with it, as Command::env.
  static std::vector<std::string> libraries_of(const std::filesystem::path& program) {
    for (const char* name : {"lib/x86_64-linux-gnu", "lib/aarch64-linux-gnu", "lib"})
      if (const auto folder = program.parent_path().parent_path() / name;
          std::filesystem::exists(folder / "libatomic.so.1"))
        return {"LD_LIBRARY_PATH=" + folder.string()};
    return {};
  }

  static std::string version_of(const std::filesystem::path& program) {
    std::vector<std::string> argv = libraries_of(program);
    argv.insert(argv.begin(), "/usr/bin/env");
    argv.insert(argv.end(), {program.string(), "--version"});
    const CommandResult result = run_command(argv, Clock::now() + std::chrono::seconds(10));
    static constexpr std::string_view label = "Redis server v=";
    if (result.exit_code != 0 || !result.out.starts_with(label))
      throw EnvironmentError(
          program.string() +
          " --version does not look like redis-server's; name another with --bin PATH");
    return result.out.substr(label.size(), result.out.find(' ', label.size()) - label.size());
  }

  std::string server_file(Cluster& cluster, const Node& node) const {
    const Node& first = cluster.nodes().front();
    return "bind " + node.address + "\nport " + std::to_string(redis_port) +
           "\nprotected-mode no\ndir " + cluster.data_dir(node).string() +
           "\nappendonly yes\nreplica-announce-ip " + node.address +
           // A copy that was cut off notices it in seconds, not in a minute.
           "\nrepl-ping-replica-period 1\nrepl-timeout 5\nrepl-diskless-sync-delay 0\n" +
           (node.id == first.id
                ? ""
                : "replicaof " + first.address + " " + std::to_string(redis_port) + "\n");
  }

  std::string sentinel_file(Cluster& cluster, const Node& node) const {
    const Node& first = cluster.nodes().front();
    const std::string master = std::string(redis_master) + " ";
    const std::string port = " " + std::to_string(redis_port);
    std::string text = "bind " + node.address + "\nport " + std::to_string(sentinel_port) +
                       "\nprotected-mode no\ndir " + cluster.machine(node).folder().string() +
                       "\nsentinel announce-ip " + node.address + "\nsentinel monitor " + master +
                       first.address + port + " " + std::to_string(cluster.nodes().size() / 2 + 1) +
                       "\nsentinel down-after-milliseconds " + master +
                       std::to_string(down_after_.count()) + "\nsentinel failover-timeout " +
                       master + std::to_string(3 * down_after_.count()) + "\n";
    // Else it looks for them every ten seconds.
    for (const Node& other : cluster.nodes())
      if (other.id != first.id)
        text += "sentinel known-replica " + master + other.address + port + "\n";
    return text;
  }

  static RedisReply sentinel_state(Cluster& cluster, const Node& node, Deadline deadline) {
    return ask_redis(cluster, node, sentinel_port, {"SENTINEL", "MASTER", redis_master}, deadline)
        .reply;
  }

  // Empty when all is well: all Sentinels know each other and one master, which says so itself, and
  // everybody else follows it.
  static std::string find_obstacle(Cluster& cluster, Deadline deadline) {
    const auto soon = [deadline] {
      return std::min(deadline, Clock::now() + std::chrono::milliseconds(500));
    };
    const std::string others = std::to_string(cluster.nodes().size() - 1);
    std::set<std::string> masters;
    for (const Node& node : cluster.nodes()) {
      const RedisReply state = sentinel_state(cluster, node, soon());
      if (state.items.empty()) return "the Sentinel of " + node.name + " does not respond";
      if (state.field("num-other-sentinels") != others || state.field("flags") != "master")
        return "the Sentinel of " + node.name + " does not know all others";
      masters.insert(state.field("ip"));
    }
    for (const Node& node : cluster.nodes()) {
      const auto role = ask_redis(cluster, node, redis_port, {"ROLE"}, soon()).reply.items;
      if (role.empty()) return node.name + " does not respond";
      const bool leads = role[0].text == "master";
      const bool follows = role.size() > 3 && role[3].text == "connected";
      if (masters != std::set{leads             ? node.address
                              : role.size() > 1 ? role[1].text
                                                : ""} ||
          !(leads || follows))
        return node.name + " does not follow the master";
    }
    return {};
  }

  Servers servers_;
  const std::chrono::milliseconds down_after_;
  const RedisClientOptions client_;
  const std::vector<std::string> node_args_;
};

const Register<System, Redis> redis_registered;

}  // namespace
}  // namespace clew
