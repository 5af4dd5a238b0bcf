#include "harness/checks/crash_states/crash_trial.h"

#include <algorithm>

#include "harness/error.h"
#include "harness/fault_effects.h"
#include "harness/records/server_exit.h"
#include "harness/secrets/redact.h"
#include "harness/systems/alarm_match.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"

namespace clew {
namespace {

constexpr Nanos copy_start_timeout = std::chrono::seconds(15);
constexpr std::size_t longest_quote = 300;

bool replaces_server(const FaultEffects& effects) {
  return effects.changes_membership || effects.upgrades;
}

std::string describe_crash(const CrashState& state) {
  if (state.kept >= 1) return "a kill " + state.moment;
  return (state.kept > 0 ? "a power loss with torn writes " : "a power loss ") + state.moment;
}

// Empty if there is none. A server may report a damaged file, and then repair it.
std::string panic_in(const std::vector<std::string>& lines, const System& system) {
  const std::vector<Alarm> alarms = system.facts().alarms;
  for (const std::string& line : lines)
    if (const Alarm* alarm = alarm_in(line, alarms); alarm != nullptr && !alarm->of_data)
      return line;
  return {};
}

// The last line, or the root cause of a Java exception shortly before it.
std::string last_words(const std::vector<std::string>& lines) {
  constexpr std::size_t longest_trace = 40;
  for (std::size_t back = 1; back <= std::min(lines.size(), longest_trace); ++back)
    if (const std::string& line = lines[lines.size() - back]; line.starts_with("Caused by: "))
      return line;
  return lines.back();
}

CrashTrial restore_and_start(const CrashExperiment& it, std::string& log,
                             const std::stop_token& stop) {
  using enum CrashTrial::Result;
  const auto trial = [&](CrashTrial::Result result, const std::string& reason) {
    return CrashTrial{{}, it.copy.node().name, redacted(describe_crash(it.state)), result, reason};
  };
  std::string missing;
  try {
    missing = it.copy.restore(it.state, it.services);
  } catch (const EnvironmentError& e) { return trial(undecided, e.what()); }
  // A server may repair its files and exit, for its supervisor to start it again.
  for (bool is_retry = false;; is_retry = true) {
    const IsolatedStart start =
        it.copy.start(it.services, it.yields, Clock::now() + copy_start_timeout, stop);
    if (start.started) return trial(started, "");
    if (start.ending.empty())
      return trial(undecided, "it had not started after " + format_duration(copy_start_timeout));
    log += redacted(it.copy.log());
    std::vector<std::string> lines = split_by(log, "\n");
    std::erase(lines, "");
    const std::string panic = panic_in(lines, it.system);
    const bool crashed = !panic.empty() || is_crash(ServerExit{.ending = start.ending});
    if (!crashed && !is_retry) continue;
    std::string reason = (start.ending.starts_with("killed") ? "it was " : "it ") + start.ending;
    if (!lines.empty())
      reason +=
          ", saying '" + (panic.empty() ? last_words(lines) : panic).substr(0, longest_quote) + "'";
    if (!missing.empty())
      return trial(undecided,
                   reason.append(", but it keeps ").append(missing) + " outside its data folder");
    if (!crashed && start.sent_packets)
      return trial(undecided, reason + ", but it may have needed another node");
    // Such as by the kernel, for lack of memory.
    return trial(start.ending == "killed by SIGKILL" ? undecided : failed, reason);
  }
}

}  // namespace

bool is_replacing_some_node(const std::vector<FaultRecord>& faults) {
  return std::ranges::any_of(faults, [](const FaultRecord& fault) {
    return fault.due != never && fault.applied == never && fault.error.empty() &&
           replaces_server(effects_of(fault));
  });
}

bool must_start_from(const std::string& node, Nanos time, const std::vector<FaultRecord>& faults) {
  const auto excuses = [&](const FaultRecord& fault) {
    if (fault.due == never) return false;
    const FaultEffects effects = effects_of(fault);
    if (replaces_server(effects))
      return contains(nodes_hit(fault.hit), node) && (time <= fault.healed || !fault.error.empty());
    return fault.due <= time && effects.corrupts_data;
  };
  return !is_replacing_some_node(faults) && std::ranges::none_of(faults, excuses);
}

Nanos last_emptied(const std::string& node, Nanos time, const std::vector<FaultRecord>& faults) {
  Nanos last{};
  for (const FaultRecord& fault : faults)
    if (fault.applied <= time && contains(nodes_hit(fault.hit), node) &&
        effects_of(fault).changes_membership)
      last = std::max(last, fault.applied);
  return last;
}

CrashTrial try_crash_state(CrashExperiment experiment, std::string& log,
                           const std::stop_token& stop) {
  CrashTrial trial = restore_and_start(experiment, log, stop);
  if (trial.result != CrashTrial::Result::failed || !experiment.yields) return trial;
  // A starved server may have run into a timeout of its own. The end of the run waits for this.
  experiment.yields = false;
  if (std::string again; restore_and_start(experiment, again, {}).result != trial.result) {
    trial.result = CrashTrial::Result::undecided;
    trial.reason += ", but not when it had its share of the processor";
  }
  return trial;
}

}  // namespace clew
