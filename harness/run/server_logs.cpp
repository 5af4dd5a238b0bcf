#include "harness/run/server_logs.h"

#include "checkers/oracles/one_leader.h"
#include "checkers/oracles/server_health.h"
#include "harness/alarm_match.h"
#include "harness/secrets/redact.h"
#include "harness/store/alarm_times.h"

namespace clew {
namespace {

constexpr std::int64_t most_alarm_times = 10'000;

class LogDispatch {
 public:
  LogDispatch(LogReaders readers, const std::string& elected)
      : to_(std::move(readers)), elected_(elected), leaders_(elected) {
    alarms_ = to_.system.facts().alarms;
  }

  void operator()(const std::string& node, const std::string& line) {
    Events& events = to_.conductor.events();
    to_.situations.see_log(node, line);
    const Alarm* alarm = alarm_in(line, alarms_);
    if (alarm != nullptr && !alarm->of_data && panics_++ < most_alarm_times) {
      const Nanos now = to_.now();
      append_alarm_time(to_.folder, node, now);
      const auto is_finding = [&](const auto& faults) {
        return is_inexcusable_panic(node, now, faults);
      };
      if (to_.on_violation && !to_.waivers.waive(alarm->anomaly, redacted(line)) &&
          to_.conductor.inspect(is_finding))
        to_.on_violation();
    }
    if (events.wants_logs()) events.log_line(node, line);
    const auto term = term_won(line, elected_);
    if (!term) return;
    // Sooner than by a status request: a fault may strike a leader in its first moments.
    const LeaderSpan span{.node = node, .term = *term, .from = to_.now()};
    to_.situations.see(span);
    events.leader(span);
    if (!to_.on_violation) return;
    leaders_.hear(node, line);
    const auto verdict =
        to_.conductor.inspect([&](const auto& faults) { return leaders_.verdict(faults); });
    if (verdict && verdict->outcome == Outcome::invalid && !to_.waivers.waive(verdict->anomaly))
      to_.on_violation();
  }

 private:
  LogReaders to_;
  std::string elected_;
  OneLeader leaders_;
  std::vector<Alarm> alarms_{};
  std::int64_t panics_ = 0;
};

}  // namespace

std::unique_ptr<LogWatch> watch_server_logs(const LogReaders& readers) {
  const Events& events = readers.conductor.events();
  const std::string elected = (readers.hears_elections || events.wants_leaders())
                                  ? readers.system.facts().elected_words
                                  : "";
  const bool urgent = readers.hears_elections || events.wants_logs() || events.wants_situations() ||
                      !elected.empty();
  return std::make_unique<LogWatch>(readers.cluster, LogDispatch(readers, elected), urgent);
}

}  // namespace clew
