#include "harness/run/manual_recovery.h"

#include <exception>

namespace clew {
namespace {

constexpr Nanos look_after = std::chrono::seconds(1);
constexpr auto help_patience = std::chrono::seconds(5);

}  // namespace

ManualRecovery::ManualRecovery(Cluster& cluster, System& system) : cluster_(cluster) {
  if (auto* needs = dynamic_cast<HasManualRecovery*>(&system))
    thread_ = std::jthread([this, needs](const std::stop_token& stop) { watch(*needs, stop); });
}

void ManualRecovery::watch(HasManualRecovery& system, const std::stop_token& stop) {
  while (sleep_for(look_after, stop)) {
    try {
      const std::string done = system.recover(cluster_, Clock::now() + help_patience);
      if (done.empty()) continue;
      done_ = done;
      ++count_;
    } catch (const std::exception&) {}  // There is a next time.
  }
}

std::vector<std::string> ManualRecovery::stop() {
  thread_.request_stop();
  if (thread_.joinable()) thread_.join();
  if (count_ == 0) return {};
  const std::string times = count_ == 1 ? "once" : std::to_string(count_) + " times";
  return {"the cluster could not go on by itself and was helped " + times +
          ", as its manual says; the last time " + done_};
}

void with_operator(LiveRun& run, const std::function<void()>& wait) {
  ManualRecovery person(run.setting.cluster, run.setting.system);
  wait();
  for (const std::string& help : person.stop()) run.report(Incident::Kind::manual_recovery, help);
}

}  // namespace clew
