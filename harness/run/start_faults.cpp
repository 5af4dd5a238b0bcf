#include "harness/run/start_faults.h"

#include <algorithm>
#include <cmath>
#include <latch>
#include <optional>
#include <thread>

#include "harness/clock.h"
#include "harness/error.h"
#include "harness/fault_effects.h"
#include "harness/rng.h"
#include "harness/systems/complaint.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "nemesis/executor/log_watch.h"
#include "nemesis/executor/moment_watch.h"
#include "nemesis/executor/round_player.h"
#include "nemesis/schedule/named_rounds.h"
#include "nemesis/schedule/plan.h"

namespace clew {
namespace {

// "a kill hit n1 when n1 was about to create log"; empty if no fault was applied.
std::string story_of(const std::vector<FaultRecord>& round) {
  std::vector<std::string> parts;
  for (const FaultRecord& step : round)
    if (step.applied != never && !effects_of(step).observes_only)
      parts.push_back("a " + step.fault + " hit " + join(nodes_hit(step.hit), ", ") +
                      (step.cause.empty() ? "" : " when " + step.cause));
  return join(parts, ", and ");
}

}  // namespace

FaultRecord draw_start_fault(const std::vector<std::string>& nodes, const System& system,
                             std::uint64_t seed) {
  constexpr double most_operations = 40;
  Rng rng = Rng::stream(seed, "start faults");
  const std::string victim = rng.pick(nodes);
  const int count = 2 + static_cast<int>(most_operations * std::pow(rng.unit(), 2));
  const bool cuts =
      nodes.size() > 1 && (contains(system.facts().lacks, "persistence") || rng.chance(0.25));
  const bool kills = system.promise(true).level == Guaranteed::lost_writes || rng.chance(0.5);
  return {.id = std::string(first_start_round) + "#1/fault",
          .fault = cuts    ? "partition"
                   : kills ? "kill"
                           : "power-loss",
          .target = victim,
          .planned_heal = never,
          .on = {.event = trigger_event::file, .match = "rare", .node = victim, .count = count},
          .lasts = std::chrono::milliseconds(cuts ? rng.between(100, 4000) : 1)};
}

bool has_crashed_server(Cluster& cluster, const System& system) {
  return std::ranges::any_of(cluster.nodes(), [&](const Node& node) {
    return !cluster.machine(node).services().empty() && cluster.status(node).life == Life::gone &&
           has_crashed(cluster, node, system.facts().alarms);
  });
}

std::string FirstStart::start_under_faults(const std::function<std::string()>& try_to_start) {
  Cluster& cluster = run_.setting.cluster;
  const Deadline zero = Clock::now();
  const std::filesystem::path file = run_.setting.folder / "first-start.jsonl";
  FaultJournal journal(file);
  FaultExecutor faults(
      {.cluster = cluster, .system = run_.setting.system}, journal,
      [zero] { return Clock::now() - zero; }, run_.setting.seed,
      [](const FaultRecord& /*step*/) {});
  // No heal starts a server beside `try_to_start`.
  for (const Node& node : cluster.nodes()) faults.arena().downs->take(node.name, first_start_round);
  move_round(round_, -start_of_round(round_));
  Events& events = faults.events();
  const LogWatch logs(cluster, std::bind_front(&Events::log_line, &events));
  const auto sends = messages_ == nullptr ? nullptr : messages_->report_to(events, zero);
  std::optional<MomentWatch> moments;
  std::optional<FsyncWatch> files;
  if (std::ranges::any_of(round_, observes_moments))
    moments.emplace(cluster, events, round_of(round_.front()), "");
  else if (cluster.disk(cluster.nodes().front()) != nullptr)
    files.emplace(cluster, std::bind_front(&Events::fsync, &events),
                  std::bind_front(&Events::file_operation, &events));
  RoundPlayer player(faults);
  std::latch armed(1);
  std::jthread playing([&](const std::stop_token& stop) {
    player.play(round_, stop, [&] { armed.count_down(); });
    player.join();
  });
  armed.wait();
  std::string error = try_to_start();
  playing = {};
  if (moments) moments_ = moments->end();
  round_ = faults.records();
  for (FaultRecord& step : round_)
    for (Nanos* time :
         {&step.planned, &step.planned_heal, &step.due, &step.applied, &step.healing, &step.healed})
      if (*time != never) *time = {};
  std::filesystem::remove(file);  // The run's own journal gets the records.
  return error;
}

bool FirstStart::play(const std::function<void()>& start) {
  constexpr int most_restarts = 3;  // A server may give up while its peer is down.
  Cluster& cluster = run_.setting.cluster;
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
  std::string error = start_under_faults(try_to_start);
  const std::string story = story_of(round_);
  if (story.empty()) {
    if (!error.empty()) throw EnvironmentError(error);
    run_.not_tested({"a fault while the cluster forms",
                     "it had formed before the event that the fault waited for", "another --seed",
                     "start-faults"});
    return true;
  }
  run_.warn("while the cluster formed, " + story);
  for (int restarts = 0; std::ranges::any_of(cluster.nodes(), is_down); ++restarts) {
    if (restarts == most_restarts || has_crashed_server(cluster, run_.setting.system)) return false;
    error = try_to_start();
  }
  if (!error.empty()) throw NotFormed(story + ", and then " + error);
  return true;
}

}  // namespace clew
