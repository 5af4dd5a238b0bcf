// Consul: HashiCorp's store for services and configuration, on its Raft library. Debian's 1.8.7 by
// default.

#include <unistd.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <set>

#include "harness/capabilities/voters.h"
#include "harness/error.h"
#include "harness/net/dial.h"
#include "harness/node/process.h"
#include "harness/system.h"
#include "harness/systems/access.h"
#include "harness/systems/consul/consul_client.h"
#include "harness/systems/consul/consul_errors.h"
#include "harness/systems/readiness.h"
#include "harness/systems/servers.h"

namespace clew {
namespace {

// Of Debian only bullseye has it, whatever this machine's own suite is.
constexpr std::array<ServerSource, 2> consul_sources{
    {{.versions = "1.8.7", .package = "consul", .program = "usr/bin/consul", .suite = "bullseye"},
     {.kind = ServerSource::Kind::conda,
      .versions = "1.7.3",
      .package = "consul",
      .program = "bin/consul"}}};
constexpr ServerTable consul_table{.system = "consul",
                                   .label = "Consul v",
                                   .oldest = "1.7",
                                   .newest = "1.8",
                                   .sources = consul_sources,
                                   .usual = "1.8.7"};

class Consul final : public System,
                     public Attachable,
                     public RemovesLeftovers,
                     public SupportsAccess,
                     public HasPrimary,
                     public HasVersions,
                     public ListsVoters,
                     public ReadsLocally {
 public:
  static constexpr std::string_view name = "consul";
  static constexpr std::string_view summary =
      "HashiCorp's store for services and configuration, tried with 1.8.7, over HTTP";
  static constexpr std::array<OptionSpec, 6> options{{
      {"bin", OptionSpec::Kind::text, "",
       "the consul program to test; default: Debian's 1.8.7, which clew downloads"},
      {"consistency", OptionSpec::Kind::text, "consistent",
       "the read mode: consistent, default or stale. The last two may return stale data"},
      {"lock-delay", OptionSpec::Kind::duration, "15s",
       "how long a lock stays unavailable after its holder has vanished"},
      {"node-arg", OptionSpec::Kind::many, "",
       "an extra argument for every server, such as --node-arg=-log-level=debug"},
      // Its manual wants 1 in production; what it does without is 5.
      {"raft-multiplier", OptionSpec::Kind::number, "1",
       "the raft_multiplier of Consul, from 1 to 10. A follower starts an election after this many "
       "seconds without a heartbeat"},
      {"read-timeout", OptionSpec::Kind::duration, "500ms", "the timeout of a read"},
  }};

  explicit Consul(const Options& given)
      : servers_(consul_table, given.text("bin")),
        client_{.consistency = given.choice("consistency", {"consistent", "default", "stale"}),
                .read_timeout = given.duration("read-timeout"),
                .lock_delay = given.duration("lock-delay")},
        node_args_(given.many("node-arg")),
        multiplier_(given.number("raft-multiplier")) {
    if (multiplier_ < 1 || multiplier_ > 10)
      throw UsageError("--raft-multiplier: Consul wants 1 to 10, not " +
                       std::to_string(multiplier_));
  }

  void prepare(const std::filesystem::path& cache) override { servers_.prepare(cache); }
  std::string version() const override { return servers_.text(); }
  std::vector<std::string> speaks() const override { return ConsulClient::verbs(); }
  // Its own limit is 512 KiB.
  std::size_t largest_value() const override { return 500'000; }
  Promise promise(bool /*power_fails*/) const override {
    if (client_.consistency == "consistent") return {};
    if (client_.consistency == "stale")
      return {Guaranteed::stale_reads,
              "a stale read goes to any server, which may return stale data", "serializable"};
    return {
        Guaranteed::stale_reads,
        "a default read goes to the leader, and a deposed one returns stale data until it notices",
        "serializable"};
  }
  std::vector<std::string> other_modes() const override {
    return {"--consistency=default", "--consistency=stale"};
  }

  std::vector<Service> services(Cluster& cluster, const Node& node) override {
    Command command{
        .argv = {servers_.program(node).string(), "agent", "-server", "-node=" + node.name,
                 "-data-dir=" + (cluster.data_dir(node) / "consul").string(),
                 "-bind=" + node.address, "-client=" + node.address,
                 "-bootstrap-expect=" + std::to_string(cluster.nodes().size()),
                 // Its own 30 s would be the time to start, and to come back.
                 "-retry-interval=200ms",
                 // Nobody asks for names, and there is no other data center.
                 "-dns-port=-1", "-serf-wan-port=-1", "-hcl=disable_update_check = true",
                 "-hcl=performance { raft_multiplier = " + std::to_string(multiplier_) + " }"}};
    // Not itself: a server that reaches only itself would think that it has joined.
    for (const Node& other : cluster.nodes())
      if (other.id != node.id) command.argv.push_back("-retry-join=" + url_host(other.address));
    command.argv.insert(command.argv.end(), node_args_.begin(), node_args_.end());
    return {{.command = std::move(command)}};
  }

  void await_ready(Cluster& cluster, Deadline deadline) override {
    await_readiness(cluster, "Consul", deadline, [&] { return find_obstacle(cluster, deadline); });
  }

  std::string remove_leftovers(Cluster& cluster, const Node& via, Leftovers& leftovers) override {
    return remove_consul_leftovers(cluster, via, leftovers);
  }

  std::unique_ptr<Client> connect(Cluster& cluster, const Node& node) override {
    return std::make_unique<ConsulClient>(cluster, node, client_);
  }
  std::unique_ptr<Client> connect_locally(Cluster& cluster, const Node& node) override {
    return std::make_unique<ConsulClient>(cluster, node,
                                          ConsulClientOptions{.consistency = "stale"});
  }

  std::optional<Leadership> leadership(Cluster& cluster, const Node& node,
                                       Deadline deadline) override {
    const nlohmann::json self = ask_agent(cluster, node, deadline);
    const std::string term = text_at(self, "/Stats/raft/term");
    if (term.empty()) return std::nullopt;
    Leadership claim{.term = std::strtoll(term.c_str(), nullptr, 10)};
    const std::string leader = text_at(self, "/Stats/consul/leader_addr");  // "10.88.0.1:8300"
    for (const Node& each : cluster.nodes())
      if (leader.starts_with(url_host(each.address) + ":")) claim.leader = each.name;
    return claim;
  }

  // Its autopilot removes a dead server, and adds it again as a non-voter.
  std::optional<std::vector<std::string>> voters(Cluster& cluster, const Node& via,
                                                 Deadline deadline) override {
    const HttpResult result = ask_once(cluster, via, consul_http_port,
                                       {.path = "/v1/operator/raft/configuration?stale"}, deadline);
    const auto listed = nlohmann::json::parse(result.body, nullptr, false);
    if (!listed.is_object() || !listed.contains("Servers")) return std::nullopt;
    std::vector<std::string> names;
    for (const nlohmann::json& server : listed["Servers"]) {
      if (!server.value("Voter", false)) continue;
      std::string& voter = names.emplace_back();
      for (const Node& each : cluster.nodes())
        if (text_at(server, "/Address").starts_with(url_host(each.address) + ":"))
          voter = each.name;
    }
    return names;
  }

  Servers& servers() override { return servers_; }
  std::string why_no_step(const std::string& from, const std::string& to) const override {
    return older(to, from) ? "Consul does not support a downgrade from " + from + " to " + to : "";
  }
  std::optional<std::string> running_version(Cluster& cluster, const Node& node,
                                             Deadline deadline) override {
    const std::string version = text_at(ask_agent(cluster, node, deadline), "/Config/Version");
    return version.empty() ? std::nullopt : std::optional(version);
  }

  SystemFacts facts() const override {
    return {
        .alarms = consul_alarms(),
        // A leader whose disk hangs goes on with its heartbeats (hashicorp/raft issue 503).
        .lacks = {"gray-failure-tolerance"},
        // command/agent/agent.go: so a server ends on SIGTERM, or if its start fails.
        .exits_by_design = {"Graceful shutdown disabled. Exiting\nExit code: code=1",
                            "Error starting agent: *input/output error\nExit code: code=1",
                            "Error starting agent: *no space left on device\nExit code: code=1"},
        .known_bugs = {
            {.fingerprint = "*",
             .reason = "a failed disk write leaves a gap in the log (hashicorp/raft issue 429)",
             .text = "log not found"}}};
  }

 private:
  // What it says of itself; no object where it does not answer.
  static nlohmann::json ask_agent(Cluster& cluster, const Node& node, Deadline deadline) {
    const HttpResult result =
        ask_once(cluster, node, consul_http_port, {.path = "/v1/agent/self"}, deadline);
    return nlohmann::json::parse(result.body, nullptr, false);
  }

  static std::string text_at(const nlohmann::json& object, const char* path) {
    const nlohmann::json::json_pointer pointer(path);
    if (!object.is_object() || !object.contains(pointer)) return {};
    const nlohmann::json& found = object.at(pointer);
    return found.is_string() ? found.get<std::string>() : std::string();
  }

  static std::string log_of(Cluster& cluster, const Node& node) {
    return cluster.machine(node).kept_log("").string();
  }

  // Empty when all is well: each server answers, all know one leader of one term, and a consistent
  // read through each succeeds.
  std::string find_obstacle(Cluster& cluster, Deadline deadline) {
    const auto soon = [deadline] {
      return std::min(deadline, Clock::now() + std::chrono::milliseconds(500));
    };
    std::set<std::pair<std::string, std::int64_t>> leaders;
    for (const Node& node : cluster.nodes()) {
      const auto claim = leadership(cluster, node, soon());
      if (!claim) {
        const Completion read =
            ConsulClient(cluster, node, {}).invoke({.f = "read", .key = "ready"}, soon());
        return node.name + " does not respond" +
               (is_protocol_error(read.error) ? ": " + read.error : "") +
               "; its log: " + log_of(cluster, node);
      }
      if (claim->leader.empty()) return node.name + " knows no leader";
      leaders.emplace(claim->leader, claim->term);
      if (leaders.size() > 1)
        return node.name + " names another leader than " + cluster.nodes().front().name;
    }
    for (const Node& node : cluster.nodes()) {
      ConsulClient reader(cluster, node, {});
      const Completion done = reader.invoke({.f = "read", .key = "ready"}, soon());
      if (done.kind != Kind::ok) return node.name + " serves no consistent read: " + done.error;
    }
    return {};
  }

  Servers servers_;
  const ConsulClientOptions client_;
  const std::vector<std::string> node_args_;
  const std::int64_t multiplier_;
};

const Register<System, Consul> consul_registered;

}  // namespace
}  // namespace clew
