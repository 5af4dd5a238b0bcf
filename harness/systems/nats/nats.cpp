// NATS JetStream: buckets of keys, each of which Raft copies to up to five servers.

#include <algorithm>
#include <array>
#include <map>
#include <mutex>
#include <nlohmann/json.hpp>

#include "harness/capabilities/leadership_transfer.h"
#include "harness/error.h"
#include "harness/net/dial.h"
#include "harness/node/process.h"
#include "harness/system.h"
#include "harness/systems/go_alarms.h"
#include "harness/systems/group_survey.h"
#include "harness/systems/nats/nats_client.h"
#include "harness/systems/nats/nats_versions.h"
#include "harness/systems/node_http.h"
#include "harness/systems/polled_port.h"
#include "harness/systems/readiness.h"
#include "harness/systems/servers.h"

namespace clew {
namespace {

constexpr std::uint16_t nats_pages_port = 8222;
constexpr std::size_t most_replicas = 5;  // Of a stream.
constexpr std::int64_t most_buckets = 256;

constexpr std::array<std::pair<std::string_view, NatsReads>, 3> nats_reads{
    {{"quorum", NatsReads::quorum}, {"leader", NatsReads::leader}, {"any", NatsReads::any}}};

class Nats final : public System,
                   public HasPrimary,
                   public HasVersions,
                   public TransfersLeadership {
 public:
  static constexpr std::string_view name = "nats";
  static constexpr std::string_view summary =
      "NATS JetStream's key-value buckets, 2.11 to 2.15; by default it syncs every two minutes";
  static constexpr std::array<OptionSpec, 6> options{{
      {"bin", OptionSpec::Kind::text, "",
       "the nats-server program to test; default: 2.15.1, which clew downloads"},
      {"buckets", OptionSpec::Kind::number, "1",
       "the number of buckets over which the keys are spread; each is a Raft group"},
      {"consistency", OptionSpec::Kind::text, "quorum",
       "the read mode: quorum, leader or any. A majority confirms each quorum read; the other two "
       "may return stale data"},
      {"node-arg", OptionSpec::Kind::many, "",
       "an extra argument for every server, such as --node-arg=-D"},
      {"read-timeout", OptionSpec::Kind::duration, "500ms", "the timeout of a read"},
      {"sync", OptionSpec::Kind::text, "2m", "how often the server calls fsync: 2m, 10s or always"},
  }};

  explicit Nats(const Options& given)
      : servers_(nats_servers(), given.text("bin")),
        client_{.read_timeout = given.duration("read-timeout")},
        node_args_(given.many("node-arg")),
        sync_(given.text("sync")) {
    const std::string reads = given.text("consistency");
    const auto mode = std::find_if(nats_reads.begin(), nats_reads.end(),
                                   [&](const auto& each) { return each.first == reads; });
    if (mode == nats_reads.end())
      throw UsageError("--consistency: must be quorum, leader or any, not '" + reads + "'");
    client_.reads = mode->second;
    const std::int64_t buckets = given.has("buckets") ? given.number("buckets") : 1;
    if (buckets < 1 || buckets > most_buckets)
      throw UsageError("--buckets: must be between 1 and " + std::to_string(most_buckets));
    if (buckets > 1) client_.buckets.clear();
    for (std::int64_t i = 0; i < buckets && buckets > 1; ++i)
      client_.buckets.push_back("clew" + std::to_string(i));
    if (sync_ != "always") (void)given.duration("sync");
  }

  void prepare(const std::filesystem::path& cache) override { servers_.prepare(cache); }
  std::string version() const override { return servers_.text(); }
  std::vector<std::string> speaks() const override { return NatsClient::verbs(); }
  // Its own limit is 1 MiB.
  std::size_t largest_value() const override { return 1'000'000; }
  Promise promise(bool power_fails) const override {
    if (power_fails && sync_ != "always")
      return {Guaranteed::lost_writes,
              "it acknowledges before it writes to the disk for good, so a failing machine takes "
              "that with it"};
    if (client_.reads == NatsReads::quorum) return {};
    return {Guaranteed::stale_reads,
            client_.reads == NatsReads::leader
                ? "the leader reads without a quorum, so a deposed one returns stale data"
                : "any replica responds, and it may be stale"};
  }
  std::vector<std::string> other_modes() const override {
    return {"--sync=always", "--consistency=leader", "--consistency=any"};
  }

  std::vector<Service> services(Cluster& cluster, const Node& node) override {
    Command command{.argv = {servers_.program(node).string(), "--config",
                             (cluster.machine(node).folder() / "nats.conf").string()}};
    command.argv.insert(command.argv.end(), node_args_.begin(), node_args_.end());
    return {{.command = std::move(command),
             .files = {{.path = "nats.conf", .text = configuration(cluster, node)}}}};
  }

  void await_ready(Cluster& cluster, Deadline deadline) override {
    await_readiness(cluster, "NATS", deadline, [&] { return find_obstacle(cluster, deadline); });
  }

  std::unique_ptr<Client> connect(Cluster& cluster, const Node& node) override {
    return std::make_unique<NatsClient>(cluster, node, client_);
  }

  std::string transfer_leadership(Cluster& cluster, const std::string& group, const Node& leader,
                                  const Node& to, Deadline deadline) override {
    return move_nats_leader(cluster, group.empty() ? client_.buckets.front() : group, leader, to,
                            deadline);
  }

  std::optional<Leadership> leadership(Cluster& cluster, const Node& node,
                                       Deadline deadline) override {
    const auto found = groups(cluster, node, {}, deadline);
    if (!found) return std::nullopt;
    return found->empty() ? Leadership{} : found->front().leadership;
  }

  bool has_groups() const override { return client_.buckets.size() > 1; }
  bool maps_keys() const override { return true; }
  std::optional<std::string> group_of(Cluster& /*cluster*/, const Node& /*via*/,
                                      const std::string& key, Deadline /*deadline*/) override {
    return client_.bucket_of(key);
  }
  // Of the buckets; the servers have another leader for what is no bucket.
  std::optional<std::vector<GroupStatus>> groups(Cluster& cluster, const Node& node,
                                                 GroupNames wanted, Deadline deadline) override {
    const HttpResult result = pages_.ask(cluster, node, {.path = "/raftz?acc=$G"}, deadline);
    if (result.fate != HttpResult::Fate::answered) return std::nullopt;
    const nlohmann::json page = nlohmann::json::parse(result.body, nullptr, false);
    // A plain cluster has its one group even on a node that knows nothing of it.
    std::vector<GroupStatus> found(has_groups() ? 0 : 1);
    if (!page.is_object() || !page.contains("$G")) return found;
    const std::lock_guard lock(mutex_);
    for (const auto& [raft_group, told] : page["$G"].items()) {
      if (!raft_group.starts_with("S-")) continue;
      if (!has_groups()) return std::vector{status_of("", node, told)};
      const auto bucket = buckets_.find(raft_group);
      if (bucket != buckets_.end() &&
          (wanted.empty() || std::ranges::count(wanted, bucket->second) > 0))
        found.push_back(status_of(bucket->second, node, told));
    }
    return found;
  }

  Servers& servers() override { return servers_; }
  std::string why_no_step(const std::string& from, const std::string& to) const override {
    return older(to, from) ? "NATS does not support a downgrade from " + from + " to " + to : "";
  }
  std::optional<std::string> running_version(Cluster& cluster, const Node& node,
                                             Deadline deadline) override {
    const HttpResult result = ask_once(cluster, node, nats_pages_port, {.path = "/varz"}, deadline);
    const nlohmann::json told = nlohmann::json::parse(result.body, nullptr, false);
    if (!told.is_object() || !told.contains("version")) return std::nullopt;
    return told.value("version", "");
  }

  SystemFacts facts() const override {
    return {.alarms = go_alarms(),
            .lacks = {"independent-groups"},
            .halts_on_disk_error = true,
            .own_code = {"nats-io/nats-server"}};
  }

 private:
  static GroupStatus status_of(const std::string& bucket, const Node& node,
                               const nlohmann::json& told) {
    GroupStatus status{bucket, {.term = told.value("term", std::int64_t{0})}, {node.name}};
    const std::string leader = told.value("leader", "");
    if (!leader.empty() && leader == told.value("id", "")) status.leadership.leader = node.name;
    const nlohmann::json peers = told.value("peers", nlohmann::json::object());
    for (const auto& [id, peer] : peers.items()) {
      status.replicas.push_back(peer.value("name", ""));
      if (id == leader) status.leadership.leader = status.replicas.back();
    }
    std::ranges::sort(status.replicas);
    return status;
  }

  std::string configuration(Cluster& cluster, const Node& node) const {
    const auto at = [](const Node& each, std::uint16_t port) {
      return "\"" + url_host(each.address) + ":" + std::to_string(port) + "\"";
    };
    std::string routes;
    for (const Node& each : cluster.nodes())
      routes += (routes.empty() ? "" : ", ") + ("\"nats://" + url_host(each.address)) + ":6222\"";
    return "server_name: " + node.name + "\nlisten: " + at(node, nats_port) +
           "\nhttp: " + at(node, nats_pages_port) + "\njetstream {\n  store_dir: \"" +
           (cluster.data_dir(node) / "nats").string() +
           "\"\n  max_mem: 64M\n  max_file: 1G\n  sync_interval: \"" + sync_ +
           "\"\n}\ncluster {\n  name: clew\n  listen: " + at(node, 6222) + "\n  routes: [" +
           routes + "]\n}\n";
  }

  // Empty when all is well: each bucket is there and has a leader, and each server serves
  // a quorum read.
  std::string find_obstacle(Cluster& cluster, Deadline deadline) {
    const auto soon = [deadline] {
      return std::min(deadline, Clock::now() + std::chrono::seconds(1));
    };
    const auto nodes = cluster.nodes();
    // A stream has an odd number of copies.
    const std::size_t replicas = std::min(most_replicas, (nodes.size() - 1) | 1U);
    for (const std::string& each : client_.buckets) {
      const NatsBucket bucket = make_nats_bucket(cluster, nodes.front(), each, replicas, soon());
      if (!bucket.error.empty()) return nodes.front().name + " makes no bucket: " + bucket.error;
      if (has_groups() && bucket.raft_group.empty())
        return "the bucket " + each + " has no Raft group";
      const std::lock_guard lock(mutex_);
      buckets_[bucket.raft_group] = each;
    }
    std::string why = has_groups() ? GroupSurvey(cluster, *this, soon()).obstacle()
                                   : dispute(cluster, replicas, soon);
    if (!why.empty()) return why;
    for (const Node& node : nodes) {
      const Completion done = NatsClient(cluster, node, {.buckets = client_.buckets})
                                  .invoke({.f = "read", .key = "ready"}, soon());
      if (done.kind != Kind::ok) return node.name + " serves no read: " + done.error;
    }
    return {};
  }

  // Empty if all know the same leader of the only bucket.
  std::string dispute(Cluster& cluster, std::size_t replicas,
                      const std::function<Deadline()>& soon) {
    const auto nodes = cluster.nodes();
    std::string leader;
    for (const Node& node : nodes) {
      const auto claim = leadership(cluster, node, soon());
      if (!claim) return node.name + " does not respond";
      if (claim->leader.empty() && replicas == nodes.size()) return node.name + " knows no leader";
      if (!leader.empty() && !claim->leader.empty() && leader != claim->leader)
        return node.name + " names another leader than the others";
      if (!claim->leader.empty()) leader = claim->leader;
    }
    return {};
  }

  PolledPort pages_{nats_pages_port};
  Servers servers_;
  NatsClientOptions client_;
  const std::vector<std::string> node_args_;
  const std::string sync_;
  std::mutex mutex_{};
  std::map<std::string, std::string> buckets_{};  // By the names of their Raft groups.
};

const Register<System, Nats> nats_registered;

}  // namespace
}  // namespace clew
