#include "harness/run/start_faults.h"

#include <algorithm>
#include <atomic>
#include <cmath>
#include <csignal>
#include <optional>
#include <thread>

#include "harness/clock.h"
#include "harness/disk.h"
#include "harness/error.h"
#include "harness/network.h"
#include "harness/rng.h"
#include "harness/systems/complaint.h"
#include "harness/util/text.h"
#include "nemesis/executor/fsync_watch.h"

namespace clew {
namespace {

class StartFault {
 public:
  explicit StartFault(const LiveRun::Setting& run) : run_(run) {
    watch_.emplace(
        run.cluster, [](const auto&... /*fsync*/) {},
        [this](const std::string& node, const std::string& operation, const std::string& path) {
          if (node != victim_.name) return;
          // A run of writes counts once, or one large file would take all the chances.
          if (std::exchange(last_operation_, operation) == "write" && operation == "write") return;
          if (--operations_left_ == 0)
            story_ = node + " " + strike() + " when it was about to " + operation + " " + path;
        });
  }

  // Returns what happened; empty if the node made too few operations.
  std::string end() {
    watch_.reset();
    healing_ = {};
    return story_;
  }

 private:
  static constexpr double most_operations = 40;

  const char* strike() {
    Cluster& cluster = run_.cluster;
    if (contains(run_.system.facts().lacks, "persistence") || rng_.chance(0.25)) {
      cut_off(*cluster.network(), static_cast<int>(cluster.nodes().size()));
      return "was cut off";
    }
    cluster.signal(victim_, SIGKILL);
    if (!cluster.await(victim_, Life::gone, Clock::now() + std::chrono::seconds(1)) ||
        run_.system.promise(true).level == Guaranteed::lost_writes || rng_.chance(0.5))
      return "was killed";
    cluster.disk(victim_)->lose(0, rng_.next());
    return "lost power";
  }

  void cut_off(Network& network, int nodes) {
    LinkMatrix links(nodes);
    for (int other = 1; other <= nodes; ++other)
      links.at(victim_.id, other).hole = links.at(other, victim_.id).hole = other != victim_.id;
    network.overlay("start", links);
    healing_ = std::jthread([&network, time = std::chrono::milliseconds(rng_.between(100, 4000))](
                                const std::stop_token& stop) {
      sleep_for(time, stop);
      network.remove("start");
    });
  }

  const LiveRun::Setting& run_;
  Rng rng_ = Rng::stream(run_.seed, "start faults");
  const Node victim_ = run_.cluster.nodes()[rng_.below(run_.cluster.nodes().size())];
  int operations_left_ = 2 + static_cast<int>(most_operations * std::pow(rng_.unit(), 2));
  std::string last_operation_{}, story_{};
  std::jthread healing_{};
  std::optional<FsyncWatch> watch_{};
};

}  // namespace

bool has_crashed_server(Cluster& cluster, const System& system) {
  return std::ranges::any_of(cluster.nodes(), [&](const Node& node) {
    return !cluster.machine(node).services().empty() && cluster.status(node).life == Life::gone &&
           has_crashed(cluster, node, system.facts().alarms);
  });
}

bool start_under_faults(LiveRun& run, const std::function<void()>& start) {
  constexpr int most_restarts = 3;  // A server may give up while its peer is down.
  Cluster& cluster = run.setting.cluster;
  const auto is_down = [&](const Node& node) {
    return !cluster.machine(node).services().empty() && cluster.status(node).life == Life::gone;
  };
  const auto try_to_start = [&]() -> std::string {
    try {
      start();
      return {};
    } catch (const EnvironmentError& e) { return e.what(); } catch (const UsageError& e) {
      // The trial requests take a node that the fault has killed for a mistake in the TOML file.
      if (std::ranges::none_of(cluster.nodes(), is_down)) throw;
      return e.what();
    }
  };
  StartFault fault(run.setting);
  std::string error = try_to_start();
  const std::string story = fault.end();
  if (story.empty()) {
    if (!error.empty()) throw EnvironmentError(error);
    run.not_tested({"a fault while the cluster forms",
                    "it had formed before the file operation that the seed chose", "another --seed",
                    "start-faults"});
    return true;
  }
  run.warn("while the cluster formed, " + story + " (--start-faults)");
  for (int restarts = 0; std::ranges::any_of(cluster.nodes(), is_down); ++restarts) {
    if (restarts == most_restarts || has_crashed_server(cluster, run.setting.system)) return false;
    error = try_to_start();
  }
  if (!error.empty()) throw NotFormed(story + ", and then " + error);
  return true;
}

}  // namespace clew
