// MariaDB with Galera: every node takes changes, and all bring them into one order before they are
// acknowledged. Reads ask the node's own copy, which may be behind, unless they wait for it.

#include <algorithm>
#include <array>
#include <csignal>
#include <map>
#include <utility>

#include "harness/error.h"
#include "harness/net/dial.h"
#include "harness/node/process.h"
#include "harness/system.h"
#include "harness/systems/access.h"
#include "harness/systems/attached_system.h"
#include "harness/systems/galera/galera_client.h"
#include "harness/systems/galera/galera_installation.h"
#include "harness/systems/readiness.h"
#include "harness/systems/sql/sql_client.h"
#include "harness/systems/sql/sql_errors.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

constexpr int looks_before_help = 8;  // Who waits for a majority does not answer: 20 s in all.
constexpr auto look_patience = std::chrono::milliseconds(300);

// $1: the store, $2: an empty one to begin with, $3: programs, $4: whether it begins the cluster,
// "first", "again" or "no", or only tells how far the store got, "position"; behind them the
// server's words.
constexpr const char* start_script = R"sh(store=$1 empty=$2 PATH=$3:$PATH begins=$4
shift 4
# With mysqldump as its method, a server that needs no transfer can miss its own state "joiner", and
# then never accepts a client. So the one that begins gets that method only when it has started.
begin="--wsrep-new-cluster --wsrep-sst-method=rsync"
if [ -d "$store" ]; then
  # Where it came to a stop: else it is sent all there is, and not only what it missed.
  position=$("$@" --wsrep-recover --disable-log-error 2>&1 |
    sed -n 's/.*WSREP: Recovered position: *//p')
  at=$(echo "$position" | grep -v '^00000000-')
  case $begins in
    # It waits for clew to kill it, since an exit would count as the server's.
    position) echo "$position" >"${0%/*}/position"; exec sleep 600 ;;
    again) sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "$store/grastate.dat"
      set -- "$@" $begin ;;
  esac
else
  rm -rf "$store.new"
  cp -r "$empty" "$store.new" && mv "$store.new" "$store" || exit
  # Once: later it would begin a second cluster. Who comes back finds the others, and when all
  # were down they remember who belonged to the last majority.
  [ "$begins" != first ] || set -- "$@" $begin
fi
exec "$@" --init-file="${0%/*}/init.sql" ${at:+"--wsrep-start-position=$at"}
)sh";

class Galera final : public System,
                     public Attachable,
                     public RemovesLeftovers,
                     public SupportsAccess,
                     public TunesOwnCluster,
                     public HasManualRecovery,
                     public HasVersions,
                     public ReadsLocally {
 public:
  static constexpr std::string_view name = "galera";
  static constexpr std::string_view summary =
      "MariaDB with Galera, tried with 10.11: every node accepts writes; over SQL";
  static constexpr std::array<OptionSpec, 7> options{{
      {"bin", OptionSpec::Kind::text, "",
       "the mariadbd program to test, inside its installation; default: Debian's 10.11, which clew "
       "downloads"},
      {"node-arg", OptionSpec::Kind::many, "",
       "an extra argument for every server, such as --node-arg=--wsrep-slave-threads=4"},
      {"read-timeout", OptionSpec::Kind::duration, "1h",
       "the timeout of a read, if it is shorter than --op-timeout"},
      {"suspect-timeout", OptionSpec::Kind::duration, "2s",
       "how long a node may be unresponsive before the others suspect that it is dead. Galera's "
       "own default is 5s"},
      {"sync-wait", OptionSpec::Kind::number, "",
       "the value of wsrep_sync_wait. With 7, every statement waits for earlier commits. With 0, "
       "reads may return stale data; default: 7, or with --existing the cluster's own setting"},
      {"transactions", OptionSpec::Kind::text, "locking",
       "how transactions run. With locking, each first updates a lock row for its key. With "
       "snapshot, they use innodb_snapshot_isolation, which allows write skew. With plain, they "
       "use the server's REPEATABLE READ, which loses updates"},
      sql_login_option,
  }};

  explicit Galera(const Options& given)
      : servers_(galera_servers(), given.text("bin")),
        sync_wait_given_(given.has("sync-wait")),
        sync_wait_(sync_wait_given_ ? given.number("sync-wait") : 7),
        transactions_(given.choice("transactions", {"locking", "snapshot", "plain"})),
        node_args_(given.many("node-arg")),
        suspect_(std::chrono::duration<double>(given.duration("suspect-timeout")).count()) {
    if (sync_wait_ < 0 || sync_wait_ > 15)
      throw UsageError("--sync-wait: must be between 0 and 15");
    if (suspect_ < 0.5) throw UsageError("--suspect-timeout: must be at least 500ms");
    servers_.ask_versions_by(galera_series);
    client_.login = sql_login(given);
    client_.session = {"SET SESSION wsrep_sync_wait = " + std::to_string(sync_wait_)};
    if (transactions_ == "snapshot")
      client_.session.emplace_back("SET SESSION innodb_snapshot_isolation = ON");
    client_.locking.clear();
    client_.lock_rows = transactions_ == "locking";
    client_.definitely_refused = [](int code) { return definitely_refused(galera_errors(), code); };
    client_.read_timeout = given.duration("read-timeout");
  }

  void prepare(const fs::path& cache) override {
    servers_.prepare(cache);
    for (const fs::path& program : servers_.programs())
      installations_[program] = galera_installation(program, cache);
  }

  std::string version() const override {
    return installations_.size() == 1 ? installations_.begin()->second.version : servers_.text();
  }
  Servers& servers() override { return servers_; }
  std::string why_no_step(const std::string& /*from*/, const std::string& /*to*/) const override {
    return "clew does not run mariadb-upgrade, which an upgrade of Galera needs";
  }
  std::optional<std::string> running_version(Cluster& /*cluster*/, const Node& /*node*/,
                                             Deadline /*deadline*/) override {
    return std::nullopt;  // Only an upgrade needs it.
  }
  std::vector<std::string> speaks() const override { return SqlClient::verbs(); }
  std::size_t largest_value() const override { return 1'000'000; }

  Promise promise(bool /*power_fails*/) const override {
    constexpr std::int64_t reads_and_changes = 7;
    const bool waits = !keeps_sync_wait_ && (sync_wait_ & reads_and_changes) == reads_and_changes;
    if (transactions_ == "plain")
      return {Guaranteed::lost_writes,
              "under REPEATABLE READ a transaction may overwrite what it has not seen",
              "read-committed"};
    if (transactions_ == "snapshot")
      return {Guaranteed::lost_writes,
              "snapshot isolation detects conflicts only on what a transaction writes",
              waits ? "strong-snapshot-isolation" : "snapshot-isolation"};
    if (waits) return {};
    return {Guaranteed::stale_reads,
            keeps_sync_wait_
                ? "the cluster's own wsrep_sync_wait applies, whose default allows stale reads "
                  "(--sync-wait 7 requests current ones)"
                : "a node reads its own replica, which may lag behind",
            "serializable"};
  }
  std::vector<std::string> other_modes() const override {
    return {"--sync-wait=0", "--transactions=snapshot", "--transactions=plain"};
  }

  std::vector<Service> services(Cluster& cluster, const Node& node) override {
    return {server(cluster, node, node.id == cluster.nodes().front().id ? "first" : "no")};
  }

  void await_ready(Cluster& cluster, Deadline deadline) override {
    await_readiness(cluster, "Galera", deadline, [&] { return find_obstacle(cluster, deadline); });
  }

  bool speaks_http() const override { return false; }
  std::string attach(Cluster& cluster, const Node& via, Deadline deadline) override {
    return SqlNode(cluster, via, {.port = client_.port, .login = client_.login})
        .make_schema(deadline);
  }
  std::string remove_leftovers(Cluster& cluster, const Node& via, Leftovers& leftovers) override {
    const auto delete_at = [&](const Node& node) {
      return SqlNode(cluster, node, {.port = client_.port, .login = client_.login})
          .delete_rows(leftovers);
    };
    if (std::string why = delete_at(via); !why.empty()) return why;
    // It may not have applied the last rows that the others wrote. One that is down writes none.
    for (const Node& node : cluster.nodes())
      if (node.id != via.id) delete_at(node);
    return {};
  }
  std::unique_ptr<Client> connect(Cluster& cluster, const Node& node) override {
    return std::make_unique<GaleraClient>(cluster, node, client_);
  }
  std::unique_ptr<Client> connect_locally(Cluster& cluster, const Node& node) override {
    SqlClientOptions local = client_;
    local.session = {"SET SESSION wsrep_sync_wait = 0"};
    return std::make_unique<GaleraClient>(cluster, node, local);
  }
  void keep_cluster_settings() override {
    if (sync_wait_given_ || std::exchange(keeps_sync_wait_, true)) return;
    client_.session.erase(client_.session.begin());
  }

  // Where a kill and a cut together take the majority away, all may wait for one for ever, and a
  // server gives up where it cannot even wait. Its manual wants a service manager for the latter,
  // and a person for the former: "Restarting the cluster".
  std::string recover(Cluster& cluster, Deadline deadline) override {
    for (const Node& node : cluster.nodes()) {
      if (cluster.status(node).life == Life::gone) {
        start(cluster, node);
        return node.name + ", which had given up, was started again";
      }
    }
    for (const Node& node : cluster.nodes()) {
      auto said = status(cluster, node, std::min(deadline, Clock::now() + look_patience));
      if (said["wsrep_cluster_status"] != "Primary") continue;
      looks_without_majority_ = 0;
      return {};
    }
    if (++looks_without_majority_ < looks_before_help) return {};
    looks_without_majority_ = 0;
    return "all were stopped, and " + restart(cluster) + ", which had got farthest, began again";
  }

  SystemFacts facts() const override {
    return {
        .alarms =
            {// sql/signal_handler.cc handle_fatal_signal: a signal or an assertion.
             {.text = " got signal ", .anomaly = "panicked"},
             // galera/src/replicator_smm.cpp: it could not apply what the others could, and leaves.
             // A full disk causes that too, so it counts as a stop and not as wrong data.
             {.text = "Inconsistency detected", .anomaly = "says-corrupt"}},
        // Flow control holds all nodes back while one cannot apply its writes.
        .lacks = {"gray-failure-tolerance"},
        // It gives up its start without a primary component, or without a donor.
        // More lines follow each of these.
        .exits_by_design = {"failed to reach primary view\n[ERROR] Aborting\n*", "Need to abort\n*",
                            "State transfer cannot be completed, need to abort\n*",
                            "restart required\n*"}};
  }

 private:
  // The proportions are those that Galera wants.
  std::string provider_options(const Node& node) const {
    const auto seconds = [&](double share) {
      return "PT" + std::to_string(suspect_ * share) + "S;";
    };
    return "gcache.size=64M;gmcast.listen_addr=tcp://" + url_host(node.address) +
           ":4567;ist.recv_addr=" + node.address + ";evs.suspect_timeout=" + seconds(1) +
           "evs.inactive_timeout=" + seconds(2) + "evs.keepalive_period=" + seconds(0.25) +
           "evs.inactive_check_period=" + seconds(0.25) +
           // With fewer tries to agree on a view than the stock seven, a majority can fall apart.
           "evs.join_retrans_period=" + seconds(0.2) + "evs.install_timeout=" + seconds(1.5) +
           // A node that comes back without finding a majority goes on looking.
           "pc.wait_prim_timeout=PT1H";
  }

  // `begins`: see start_script.
  Service server(Cluster& cluster, const Node& node, const std::string& begins) const {
    const GaleraInstallation& files = installations_.at(servers_.program(node));
    const fs::path folder = cluster.machine(node).folder();
    const std::string store = (cluster.data_dir(node) / "mysql").string();
    std::string all;
    for (const Node& each : cluster.nodes())
      all += (all.empty() ? "" : ",") + url_host(each.address);
    Command command{
        .argv = {"/bin/sh", (folder / "start.sh").string(), store, files.empty_store.string(),
                 (files.prefix / "bin").string(), begins, files.program.string(), "--no-defaults",
                 "--user=root", "--datadir=" + store, "--bind-address=" + node.address,
                 "--socket=" + (folder / "socket").string(), "--pid-file=" + store + "/pid",
                 "--basedir=" + files.prefix.string(), "--skip-name-resolve",
                 "--performance-schema=OFF", "--innodb-log-file-size=8M", galera_data_files,
                 "--innodb-buffer-pool-size=32M", "--innodb-autoinc-lock-mode=2",
                 "--innodb-flush-log-at-trx-commit=1", "--binlog-format=ROW", "--wsrep-on=ON",
                 "--wsrep-provider=" + files.provider.string(), "--wsrep-cluster-name=clew",
                 "--wsrep-cluster-address=gcomm://" + all, "--wsrep-node-name=" + node.name,
                 "--wsrep-node-address=" + url_host(node.address),
                 "--wsrep-provider-options=" + provider_options(node), "--wsrep-sst-auth=root:",
                 // Needs neither a second port nor another user.
                 "--wsrep-sst-method=mysqldump",
                 "--wsrep-sst-receive-address=" + url_host(node.address) + ":3306"},
        .env = {files.libraries},
        .installation = files.fetched_root};
    command.argv.insert(command.argv.end(), node_args_.begin(), node_args_.end());
    return {.command = std::move(command),
            .files = {{.path = "start.sh", .text = start_script},
                      {.path = "init.sql", .text = "SET GLOBAL wsrep_sst_method = mysqldump;\n"}}};
  }

  // The name of the node that began: it has all that was acknowledged, whatever the others lack.
  // Throws where one does not tell how far it got; each is down then.
  std::string restart(Cluster& cluster) {
    const auto nodes = cluster.nodes();
    const auto kill_all = [&] {
      for (const Node& node : nodes) cluster.signal(node, SIGKILL);
      const Deadline patience = Clock::now() + std::chrono::seconds(20);
      for (const Node& node : nodes)
        if (!cluster.await(node, Life::gone, patience))
          throw EnvironmentError(node.name + " does not end");
    };
    kill_all();
    for (const Node& node : nodes) {
      cluster.machine(node).put("position", "");
      cluster.start(node, server(cluster, node, "position").command);
    }
    const Deadline deadline = Clock::now() + std::chrono::seconds(20);
    for (const Node& node : nodes)
      while (cluster.machine(node).size_of("position") == 0 && Clock::now() < deadline &&
             !cluster.await(node, Life::gone, Clock::now() + std::chrono::milliseconds(100))) {}
    kill_all();
    const Node* first = nullptr;
    std::int64_t farthest = 0;
    for (const Node& node : nodes) {
      const std::string told = cluster.machine(node).read("position", 0, 100);
      const std::size_t colon = told.find(':');
      if (colon == std::string::npos)
        throw EnvironmentError(node.name + " does not report its position");
      const std::int64_t position = std::strtoll(told.c_str() + colon + 1, nullptr, 10);
      if (first == nullptr || position > farthest) first = &node, farthest = position;
    }
    cluster.start(*first, server(cluster, *first, "again").command);
    for (const Node& node : nodes) start(cluster, node);
    return first->name;
  }

  // What a node says of its group, by name; without an answer "" has the reason.
  static std::map<std::string, std::string> status(Cluster& cluster, const Node& node,
                                                   Deadline deadline) {
    const SqlResult answer = SqlNode(cluster, node, {})
                                 .ask("SHOW STATUS LIKE 'wsrep%'",
                                      std::min(deadline, Clock::now() + std::chrono::seconds(1)));
    if (!answer.is_done()) return {{"", answer.error}};
    std::map<std::string, std::string> said;
    for (const SqlResult::Row& row : answer.found)
      if (row.size() == 2) said[row[0].value_or("?")] = row[1].value_or("");
    return said;
  }

  // Empty when all is well: each node says that it is up to date in a group of all.
  std::string find_obstacle(Cluster& cluster, Deadline deadline) const {
    const std::string all = std::to_string(cluster.nodes().size());
    for (const Node& node : cluster.nodes()) {
      auto said = status(cluster, node, deadline);
      if (said.contains("")) return node.name + " does not respond: " + said[""];
      const std::string &size = said["wsrep_cluster_size"],
                        &what = said["wsrep_local_state_comment"];
      if (size != all || what != "Synced")
        return node.name + " is " + what + " in a group of " + size;
    }
    return {};
  }

  Servers servers_;
  const bool sync_wait_given_;
  const std::int64_t sync_wait_;
  bool keeps_sync_wait_ = false;  // The cluster's own setting applies.
  const std::string transactions_;
  const std::vector<std::string> node_args_;
  const double suspect_;  // In seconds.
  SqlClientOptions client_{};
  std::map<fs::path, GaleraInstallation> installations_{};  // By program.
  int looks_without_majority_ = 0;                          // In a row: recover() only.
};

const Register<System, Galera> galera_registered;

}  // namespace
}  // namespace clew
