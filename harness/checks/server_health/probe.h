#pragma once

#include "checkers/oracles/tolerance.h"
#include "harness/checks/probe.h"
#include "harness/checks/server_health/panic_site.h"
#include "harness/systems/alarm_match.h"
#include "harness/systems/runtime_alarms.h"

namespace clew {

inline void fields(JsonFields& json, PanicTime& it) {
  json("time", it.time)("node", it.node).optional("started", it.process_start);
}

inline const ProbeJournal<PanicTime> panic_journal("alarms.jsonl");

inline Incident::Kind kind_of_alarm(const Alarm& alarm, std::string_view line) {
  if (alarm.of_data) return Incident::Kind::corruption;
  return is_runtime_error(line) ? Incident::Kind::runtime_error : Incident::Kind::panic;
}

class PanicProbe final : public Probe {
 public:
  using Probe::Probe;

  void on(const LogEvent& log) override {
    constexpr std::int64_t most_records = 10'000;
    const Alarm* alarm = alarm_in(log.line, alarms_);
    if (alarm == nullptr || alarm->of_data || panics_++ >= most_records) return;
    const Incident panic{kind_of_alarm(*alarm, log.line), run_.now(), log.node, redacted(log.line),
                         log.process_start};
    run_.record(panic_journal, {panic.time, panic.node, panic.process_start});
    // A waiver may quote what follows it.
    if (is_banner(log.line, alarm->text) && !run_.setting.waivers.issues.empty()) return;
    if (!run_.setting.waivers.waive(alarm->anomaly, panic.text) &&
        run_.test_faults([&](const auto& faults) { return is_certain_finding(panic, faults); }))
      run_.found_violation();
  }

 private:
  const std::vector<Alarm> alarms_ = run_.setting.system.facts().alarms;
  std::int64_t panics_ = 0;
};

}  // namespace clew
