#include "harness/run/baseline.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <thread>
#include <utility>

#include "checkers/oracles/claims.h"
#include "harness/error.h"
#include "harness/roles.h"
#include "harness/run/baseline_requests.h"
#include "harness/run/replication_readiness.h"
#include "harness/secrets/redact.h"
#include "harness/systems/features.h"
#include "harness/systems/readiness.h"

namespace clew {
namespace {

// The first request of a client includes its connection and login.
constexpr Nanos shortest_baseline_timeout = std::chrono::seconds(2);
constexpr Nanos longest_lockstep = std::chrono::seconds(8);
constexpr Nanos quick_write = std::chrono::milliseconds(25);
constexpr int most_timed_writes = 3;

// Stands in for a client of the run. If that is a program, the run takes it over, started.
struct BaselineClient {
  const Node* node = nullptr;
  std::unique_ptr<Client> client{};
  bool has_served = false, serves = false, has_written = false;  // `serves`: in this round.
  bool reads = false, writes = false;                            // Likewise.
  std::string error{}, write_error{};
  Nanos quickest_write = Nanos::max();
};

class BaselineWait {
 public:
  BaselineWait(const BaselineSetting& setting, const std::stop_token& stop)
      : setting_(setting),
        stop_(stop),
        served_(client_nodes(setting.system, setting.cluster)),
        nodes_(served_.size()),
        requests_(setting.operations, setting.system.speaks()),
        replication_(setting.cluster, setting.system),
        clients_(std::max(nodes_, static_cast<std::size_t>(setting.concurrency))) {
    for (std::size_t i = 0; i < clients_.size(); ++i) clients_[i].node = &served_[i % nodes_];
  }

  void start_clients() {
    for_all_at_once([this](std::size_t i) { connect(clients_[i]); });
    // Programs that start together may have starved each other.
    for (std::size_t i = 0; i < clients_.size() && !stop_.stop_requested(); ++i)
      if (!connect(clients_[i]))
        throw EnvironmentError(name_of(i) + " does not start: " + clients_[i].error);
  }

  // One round of requests. "" if the cluster is healthy.
  std::string obstacle() {
    if (stop_.stop_requested()) return {};
    const bool needs_write = requests_.can_write() && !first_write_;
    probe_all(needs_write);
    ++round_;
    if (needs_write && std::ranges::none_of(clients_, &BaselineClient::has_written))
      return "no write succeeds; " + clients_[0].node->name + ": " + clients_[0].write_error;
    if (!first_write_) first_write_ = Clock::now();
    const std::string found = requests_.can_write() || requests_.can_read() ? idle_node() : "";
    std::vector<bool> serves(setting_.cluster.nodes().size());
    for (std::size_t i = 0; i < nodes_; ++i)
      serves[static_cast<std::size_t>(served_[i].id - 1)] = clients_[i].serves;
    return found.empty() ? replication_.obstacle(serves) : found;
  }

  // The writes so far were cold, and competed with each other. So if none was quick, one client
  // sends a few more.
  Baseline measure() {
    Baseline found = find_servers();
    BaselineClient& it = *std::ranges::min_element(clients_, {}, &BaselineClient::quickest_write);
    const std::string write = requests_.lasting_write();
    if (write.empty() || !it.has_written) return found;
    for (int i = 0; i < most_timed_writes && it.quickest_write > quick_write; ++i)
      if (stop_.stop_requested() || !writes(it, round_++ * std::ssize(clients_))) break;
    found.write = write;
    found.latency = it.quickest_write;
    return found;
  }

 private:
  // A request may fail by chance, and the leader may change between two. So unless all nodes serve
  // but the witnesses, two rounds must agree.
  Baseline find_servers() {
    constexpr int most_rounds = 2;
    const std::size_t all = nodes_ - std::min(nodes_, setting_.system.facts().witnesses);
    Baseline last = servers_of_round();
    for (int i = 0; i < most_rounds && !stop_.stop_requested(); ++i) {
      if ((last.readers.size() >= all || !requests_.can_read()) &&
          (last.writers.size() >= all || !requests_.can_write()))
        return last;
      for_all_at_once([this](std::size_t client) { probe(client, true); });
      ++round_;
      const Baseline before = std::exchange(last, servers_of_round());
      if (before.readers == last.readers && before.writers == last.writers) return last;
    }
    for (std::vector<std::string>* servers : {&last.readers, &last.writers})
      if (servers->size() < all) servers->clear();
    return last;
  }

  Baseline servers_of_round() const {
    Baseline found;
    for (std::size_t i = 0; i < nodes_; ++i) {
      if (clients_[i].reads) found.readers.push_back(clients_[i].node->name);
      if (clients_[i].writes) found.writers.push_back(clients_[i].node->name);
    }
    return found;
  }

  template <class Task>
  void for_all_at_once(const Task& task) {
    std::vector<std::jthread> threads;
    threads.reserve(clients_.size());
    for (std::size_t i = 0; i < clients_.size(); ++i) threads.emplace_back([&task, i] { task(i); });
  }

  // Without a leader, requests that arrive together may abort each other in every round. So after
  // a while the clients take turns.
  void probe_all(bool needs_write) {
    if (!first_round_) first_round_ = Clock::now();
    const bool takes_turns = Clock::now() - *first_round_ >= longest_lockstep;
    const Nanos turn = shortest_baseline_timeout / std::ssize(clients_);
    for_all_at_once([&](std::size_t i) {
      if (takes_turns) std::this_thread::sleep_for(turn * static_cast<int>(i));
      probe(i, needs_write);
    });
  }

  std::string name_of(std::size_t client) const {
    return "client " + std::to_string(client) + " on " + clients_[client].node->name;
  }

  bool connect(BaselineClient& it) const try {
    if (it.client) return true;
    it.client = setting_.system.connect(setting_.cluster, *it.node);
    if (it.client) it.client->lift_read_timeout();
    return it.client != nullptr;
  } catch (const std::exception& e) {
    it.error = e.what();
    return false;
  }

  bool succeeds(BaselineClient& it, const Op& op) const {
    if (!connect(it)) return false;
    const Nanos timeout = std::max(setting_.op_timeout, shortest_baseline_timeout);
    Completion done;
    try {
      done = it.client->invoke(op, Clock::now() + timeout);
    } catch (const std::exception& e) { done = Completion::info(e.what()); }
    if (done.kind == Kind::info) it.client.reset();
    if (done.kind != Kind::ok) it.error = done.error;
    return done.kind == Kind::ok;
  }

  bool writes(BaselineClient& it, std::int64_t number) const {
    const Deadline began = Clock::now();
    const bool wrote = std::ranges::all_of(requests_.write(number),
                                           [&](const Op& op) { return succeeds(it, op); });
    if (wrote) it.quickest_write = std::min<Nanos>(it.quickest_write, Clock::now() - began);
    return wrote;
  }

  // The first client of each node tests it in every round, since the leader may change.
  void probe(std::size_t index, bool needs_write) {
    BaselineClient& it = clients_[index];
    const bool is_first = index < nodes_;
    if (!is_first && it.has_served) return;
    it.serves = it.reads = requests_.can_read() && succeeds(it, requests_.read(round_));
    it.writes = false;
    if (requests_.can_write() && (!it.serves || (is_first && needs_write))) {
      const auto number = round_ * std::ssize(clients_) + static_cast<std::int64_t>(index);
      const bool wrote = it.writes = writes(it, number);
      if (!wrote) it.write_error = it.error;
      it.has_written = it.has_written || wrote;
      it.serves = it.serves || wrote;
    }
    it.has_served = it.has_served || it.serves;
  }

  // If two nodes serve, it is not only the leader that does, and so all must.
  std::string idle_node() const {
    std::vector<std::size_t> idle;
    for (std::size_t i = 0; i < nodes_; ++i)
      if (!clients_[i].serves) idle.push_back(i);
    const std::size_t witnesses = setting_.system.facts().witnesses;
    const std::size_t serving = nodes_ - idle.size();
    const bool only_leader_serves =
        serving == 1 && Clock::now() >= *first_write_ + setting_.wait_for_second_node;
    if (serving == 0 || (idle.size() > witnesses && !only_leader_serves)) {
      const BaselineClient& first = clients_[idle.front()];
      return first.node->name + " serves no request: " + first.error +
             (setting_.is_toml_system && serving > 1
                  ? "; if it never serves clients, write witnesses = " +
                        std::to_string(idle.size()) + " in the TOML file"
                  : "");
    }
    for (std::size_t i = nodes_; i < clients_.size(); ++i)
      // NOLINTNEXTLINE(clang-analyzer-core.DivideZero): a cluster has a node.
      if (clients_[i % nodes_].serves && !clients_[i].has_served)
        return name_of(i) + " gets no response: " + clients_[i].error;
    return {};
  }

  const BaselineSetting& setting_;
  const std::stop_token stop_;
  const std::span<const Node> served_;
  const std::size_t nodes_;
  const BaselineRequests requests_;
  ReplicationReadiness replication_;
  std::vector<BaselineClient> clients_;  // The first `nodes_` are one of each node.
  std::int64_t round_ = 0;
  std::optional<Deadline> first_round_{}, first_write_{};
};

Stance stance_on(const char* claim, const SystemFacts& facts) {
  if (lacks(facts, claim)) return Stance::declined;
  return std::ranges::count(facts.claims, claim) > 0 ? Stance::claimed : Stance::unstated;
}

}  // namespace

Roster roster_after(const Baseline& baseline, const System& system, Nanos start_time) {
  const SystemFacts facts = system.facts();
  return {.readers = baseline.readers,
          .writers = baseline.writers,
          .witnesses = facts.witnesses,
          .start_time = std::max(facts.slowest_start, start_time),
          .has_one_leader = dynamic_cast<const HasPrimary*>(&system) != nullptr &&
                            !facts.leader_holds_no_data && !has_groups(system),
          .fails_over = std::ranges::count(facts.lacks, "failover") == 0,
          .leases_use_wall_clock = facts.leases_use_wall_clock,
          .groups_need_cluster = std::ranges::count(facts.lacks, "independent-groups") > 0,
          .has_equal_nodes = std::ranges::count(facts.lacks, "equal-nodes") == 0,
          .gray_failures = stance_on(claim_name::gray_failures, facts)};
}

void add_roles(Roster& roster, const System& system, const Cluster& cluster) {
  const std::vector<NodeRole> roles = system.facts().roles;
  for (const NodeRole& role : roles) {
    RosterRole& it = roster.roles.emplace_back(RosterRole{.name = role.name,
                                                          .quorum = role.quorum,
                                                          .has_clients = role.has_clients,
                                                          .is_sidecar = role.is_sidecar});
    for (const Node& node : nodes_of_role(roles, cluster, role.name)) it.nodes.push_back(node.name);
    if (!role.has_clients) roster.witnesses += role.count;
  }
}

Baseline await_baseline(const BaselineSetting& setting, const std::stop_token& stop) try {
  if (stop.stop_requested()) return {};
  BaselineWait wait(setting, stop);
  wait.start_clients();
  await_readiness(setting.cluster, "the cluster", Clock::now() + setting.patience,
                  [&] { return wait.obstacle(); });
  return wait.measure();
} catch (const EnvironmentError& e) {
  throw EnvironmentError("no healthy baseline, so the test did not begin: " + redacted(e.what()));
}

}  // namespace clew
