#include "harness/cli/simulated/observer_link.h"

#include "harness/ssh/agent/wire.h"

namespace clew {

// What the display needs of each. See WireWriter.
inline auto members(Op& it) { return std::tie(it.time, it.process, it.kind); }
inline auto members(LeaderSpan& it) {
  return std::tie(it.node, it.term, it.from, it.to, it.certain, it.group);
}
inline auto members(FaultRecord& it) {
  return std::tie(it.id, it.fault, it.kind, it.target, it.applied, it.healed, it.verified, it.error,
                  it.group);
}
inline auto members(Stream::Violation& it) { return std::tie(it.key, it.at); }
inline auto members(RunState& it) {
  return std::tie(it.elapsed, it.ok, it.fail, it.info, it.judged, it.experiments);
}
inline auto members(ErrorExit& it) { return std::tie(it.code, it.message); }
inline auto members(SimulatedEnding& it) {
  return std::tie(it.recorded.zero, it.recorded.leaders, it.recorded.warnings,
                  it.recorded.violation, it.trimmed_logs, it.error, it.secrets);
}

namespace {

enum class Topic : std::uint8_t { phase, operations, leader, fault, violation, start, state, end };

template <class... Parts>
std::string message_of(Topic topic, const Parts&... parts) {
  WireWriter out;
  out.put(topic);
  (out.put(parts), ...);
  return out.take();
}

}  // namespace

void ObserverSender::phase(const std::string& name) { send_(message_of(Topic::phase, name)); }

// In batches, since each message is a system call. The first tells that the run has begun.
void ObserverSender::operation(const Op& op) {
  constexpr std::uint64_t batch = 32;
  unsent_.push_back({.time = op.time, .process = op.process, .kind = op.kind});
  if (events_++ % batch == 0) send_operations();
}

void ObserverSender::send_operations() {
  send_(message_of(Topic::operations, std::exchange(unsent_, {})));
  if (state_) send_(message_of(Topic::state, state_()));
}

void ObserverSender::leader(const LeaderSpan& span) { send_(message_of(Topic::leader, span)); }

void ObserverSender::fault(const FaultRecord& fault) {
  send_(message_of(Topic::fault, fault, to_json(fault.hit)));
}

void ObserverSender::violation(const Stream::Violation& violation) {
  on_violation_();
  send_(message_of(Topic::violation, violation));
}

void ObserverSender::recording(std::function<RunState()> state) {
  send_operations();
  state_ = std::move(state);
  if (state_) send_(message_of(Topic::start));
}

void ObserverSender::end(const SimulatedEnding& ending) { send_(message_of(Topic::end, ending)); }

void ObserverReceiver::receive(std::string_view message) {
  WireReader in(message);
  switch (in.get<Topic>()) {
    case Topic::phase: return observer_.phase(in.get<std::string>());
    case Topic::operations:
      for (const Op& op : in.get<std::vector<Op>>()) observer_.operation(op);
      return;
    case Topic::leader: return observer_.leader(in.get<LeaderSpan>());
    case Topic::violation: return observer_.violation(in.get<Stream::Violation>());
    case Topic::fault: {
      auto fault = in.get<FaultRecord>();
      fault.hit = parse_json(in.get<std::string>());
      return observer_.fault(fault);
    }
    case Topic::start:
      return observer_.recording([this] {
        const std::lock_guard lock(mutex_);
        return state_;
      });
    case Topic::state: {
      const std::lock_guard lock(mutex_);
      state_ = in.get<RunState>();
      return;
    }
    case Topic::end: ending_ = in.get<SimulatedEnding>();
  }
}

}  // namespace clew
