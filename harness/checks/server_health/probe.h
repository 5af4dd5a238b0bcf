#pragma once

#include "harness/checks/probe.h"
#include "harness/checks/server_health/server_health.h"
#include "harness/secrets/redact.h"
#include "harness/systems/alarm_match.h"

namespace clew {

// When a server logged a panic. Its own log has no time of the run.
struct PanicTime {
  Nanos time{};
  std::string node{};
};
inline void fields(JsonFields& json, PanicTime& it) { json("time", it.time)("node", it.node); }
inline const ProbeJournal<PanicTime> panic_journal("alarms.jsonl");

class PanicProbe final : public Probe {
 public:
  using Probe::Probe;

  void on(const LogEvent& log) override {
    constexpr std::int64_t most_records = 10'000;
    const Alarm* alarm = alarm_in(log.line, alarms_);
    if (alarm == nullptr || alarm->of_data || panics_++ >= most_records) return;
    const Nanos now = run_.now();
    run_.record(panic_journal, {now, log.node});
    if (!run_.setting.waivers.waive(alarm->anomaly, redacted(log.line)) &&
        run_.test_faults(
            [&](const auto& faults) { return is_inexcusable_panic(log.node, now, faults); }))
      run_.found_violation();
  }

 private:
  const std::vector<Alarm> alarms_ = run_.setting.system.facts().alarms;
  std::int64_t panics_ = 0;
};

}  // namespace clew
