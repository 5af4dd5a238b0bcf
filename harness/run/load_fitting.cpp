// The part of LoadController that measures the system, and fits the load to it.

#include <algorithm>
#include <cmath>
#include <utility>

#include "harness/run/load_controller.h"

namespace clew {
namespace {

using namespace std::chrono_literals;

// Below this latency the workloads' own timeouts are long enough.
constexpr Nanos slow_idle_write = 50ms;
constexpr int least_timeout_in_latencies = 4, op_timeout_in_least = 3;
constexpr Nanos longest_op_timeout = 10s;

constexpr Nanos sample_length = 1s, longest_tuning = 15s;
constexpr std::size_t writes_in_sample = 5, most_in_sample = 10'000;
constexpr Nanos shortest_timeout = 75ms;  // What fails sooner was refused.
// Writes that take this long, and several times as long as in the idle cluster, wait in a queue.
constexpr Nanos queued_write = 100ms;
constexpr int queued_in_idle_writes = 4;

constexpr int samples_to_drain = 4;  // A queue outlasts the load that built it up.

constexpr double least_rate = 5;
constexpr int least_clients_per_node = 2;  // One reads while the other writes.

// The times in the scenario files fit a system that is no slower than this.
constexpr Nanos scenario_election = std::chrono::milliseconds(600);
constexpr Nanos scenario_restart = std::chrono::seconds(1);
constexpr double largest_time_scale = 20;

// A read at a follower crosses the slow links of a scenario four times.
constexpr Nanos shortest_read_timeout = std::chrono::milliseconds(100);
constexpr int read_timeout_in_latencies = 3;
// A deposed leader must get several reads before it notices.
constexpr int reads_per_election = 5;

// A saturated machine has no time left for restarts and elections.
constexpr double headroom = 0.9, lowest_rate = 100;

Nanos median_of(std::vector<Nanos> times) {
  if (times.empty()) return {};
  std::ranges::sort(times);
  return times[times.size() / 2];
}

}  // namespace

Calibration calibrate(const Measured& measured, double rate, bool may_lower_rate) {
  const auto ratio = [](Nanos a, Nanos b) { return std::chrono::duration<double>(a) / b; };
  const double scale = std::max(ratio(measured.election, scenario_election),
                                ratio(measured.restart, scenario_restart));
  const bool saturated = may_lower_rate && measured.served < headroom * rate;
  return {.latency = measured.latency,
          .election = measured.election,
          .restart = measured.restart,
          .read_timeout = std::max({shortest_read_timeout, measured.election / reads_per_election,
                                    read_timeout_in_latencies * measured.latency}),
          .rate = saturated ? std::clamp(std::round(headroom * measured.served),
                                         std::min(lowest_rate, rate), rate)
                            : rate,
          .time_scale = std::clamp(std::round(10 * scale) / 10, 1.0, largest_time_scale)};
}

void LoadController::start(int nodes, const Baseline& baseline, Apply apply) {
  const std::lock_guard lock(mutex_);
  nodes_ = nodes;
  baseline_ = baseline;
  apply_ = std::move(apply);
  is_settled_ = spec_.fitted_load.has_value();
  load_.clients = std::min(load_.clients, spec_.concurrency);
  if (!is_settled_ && baseline.latency >= slow_idle_write) {
    raise_timeouts(least_timeout_in_latencies * baseline.latency);
    load_.why = "a write took " + format_duration(baseline.latency) + " in the idle cluster";
  }
  apply_(load_);
}

void LoadController::fit(const Op& invocation, const Op& completion) {
  if (!writes_) writes_ = {.from = began_ = invocation.time};
  if (!may_fit(completion.time)) return;
  Sample& sample = *writes_;
  ++sample.responses;
  // An earlier write says nothing about the present choice.
  if (invocation.f != baseline_.write || invocation.time < sample.from) return;
  const Nanos took = completion.time - invocation.time;
  if (completion.kind == Kind::ok || completion.error == compare_failed) {
    had_write_ = true;
    ++sample.surplus[invocation.node];
    sample.latencies.push_back(took);
  } else if (took >= shortest_timeout) {
    --sample.surplus[invocation.node];
    sample.timeouts.push_back(took);
  }
  const std::size_t writes = sample.latencies.size() + sample.timeouts.size();
  const Nanos length = writes >= writes_in_sample ? sample_length : 3 * sample_length;
  if (writes >= most_in_sample || (writes > 0 && completion.time - sample.from >= length))
    fit(std::exchange(sample, {.from = completion.time}), completion.time);
}

bool LoadController::is_fitting(Nanos now) const {
  const std::lock_guard lock(mutex_);
  return had_bad_sample_ && may_fit(now) &&
         now < std::min(began_ + longest_tuning, spec_.time_limit / 4);
}

std::optional<FittedLoad> LoadController::fitted() const {
  const std::lock_guard lock(mutex_);
  return load_.why.empty() ? std::nullopt : std::optional(load_);
}

bool LoadController::may_fit(Nanos now) const {
  return !is_settled_ && (!had_write_ || (!had_fault_ && now < began_ + longest_tuning));
}

void LoadController::fit(Sample sample, Nanos now) {
  // Where only the leader serves, the other nodes may let every write time out.
  const bool times_out =
      std::ranges::none_of(sample.surplus, [](const auto& node) { return node.second > 0; });
  const auto third = (std::ssize(sample.latencies) + 2) / 3;
  const Nanos early = median_of({sample.latencies.begin(), sample.latencies.begin() + third});
  const Nanos late = median_of({sample.latencies.end() - third, sample.latencies.end()});
  const Nanos latency = median_of(sample.latencies);
  if (!times_out && latency < std::max(queued_write, queued_in_idle_writes * baseline_.latency)) {
    // A queue may just be building up, and its longest waits have not ended yet.
    is_settled_ = late < slow_idle_write;
    had_bad_sample_ = late >= queued_write && late > early / 2 * 3;
    last_latency_ = latency;
    rate_before_.reset();
    return;
  }
  const bool improves = !times_out && latency < last_latency_ / 3 * 2;
  const bool worsens = times_out || latency / 2 > last_latency_;
  if (rate_before_ && !worsens && !improves) {
    if (++samples_without_gain_ < samples_to_drain) return;
    load_.rate = *rate_before_;  // Less load did not help: something else keeps the machine busy.
    is_settled_ = true;
    return apply_(load_);
  }
  rate_before_.reset();
  samples_without_gain_ = 0;
  last_latency_ = times_out ? Nanos::max() : latency;
  // A cold system is slow at first.
  const bool is_first = !std::exchange(had_bad_sample_, true);
  if (had_write_ && (is_first || improves)) return;

  const FittedLoad old = load_;
  if (!times_out) rate_before_ = load_.rate;
  raise_timeouts(times_out ? 2 * median_of(sample.timeouts) : 2 * latency);
  const double sent = static_cast<double>(sample.responses) /
                      std::chrono::duration<double>(now - sample.from).count();
  if (spec_.tunable.rate && load_.rate > least_rate)
    load_.rate = std::max(least_rate, std::round(std::min(load_.rate, sent) / 2));
  if (spec_.tunable.clients && times_out)
    load_.clients = std::min(load_.clients,
                             nodes_ * std::max(least_clients_per_node, load_.clients / nodes_ / 2));
  is_settled_ = load_ == old;
  if (is_settled_) return;
  load_.why = times_out ? "most writes timed out under more load"
                        : "a write took " + format_duration(latency) + " under load, and " +
                              format_duration(baseline_.latency) + " in the idle cluster";
  apply_(load_);
}

void LoadController::raise_timeouts(Nanos least) {
  least = std::chrono::ceil<std::chrono::milliseconds>(least);
  if (spec_.tunable.op_timeout)
    load_.op_timeout =
        std::max(load_.op_timeout, std::min(op_timeout_in_least * least, longest_op_timeout));
  load_.least_timeout = std::clamp(least, load_.least_timeout, load_.op_timeout);
}

Measured LoadController::take_sample(Nanos now) {
  const std::lock_guard lock(mutex_);
  const Sample sample = std::exchange(operations_, {.from = now});
  if (now <= sample.from) return {};
  const std::chrono::duration<double> span = now - sample.from;
  return {.latency = median_of(sample.latencies),
          .served = static_cast<double>(sample.latencies.size()) / span.count()};
}

void LoadController::await_write_after(Nanos time, std::function<bool(const std::string&)> counts) {
  const std::lock_guard lock(mutex_);
  counts_key_ = std::move(counts);
  write_after_ = time;
  write_acknowledged_.reset();
}

std::optional<Nanos> LoadController::write_acknowledged() const {
  const std::lock_guard lock(mutex_);
  return write_acknowledged_;
}

void LoadController::set_calibration(const Calibration& calibration) {
  const std::lock_guard lock(mutex_);
  calibration_ = calibration;
  operations_ = {};
}

std::optional<Calibration> LoadController::calibration() const {
  const std::lock_guard lock(mutex_);
  return calibration_;
}

}  // namespace clew
