#include "harness/run/load_tuner.h"

#include <algorithm>
#include <cmath>
#include <utility>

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

Nanos median_of(std::vector<Nanos> times) {
  if (times.empty()) return {};
  std::ranges::sort(times);
  return times[times.size() / 2];
}

class Watched final : public Generator {
 public:
  Watched(LoadTuner& tuner, Gen load) : tuner_(tuner), load_(std::move(load)) {}

  Next next(const Context& context) override { return load_->next(context); }
  void update(const Op& invocation, const Op& completion) override {
    load_->update(invocation, completion);
    tuner_.see(invocation, completion);
  }
  Nanos patience(int worker) const override { return load_->patience(worker); }

 private:
  LoadTuner& tuner_;
  const Gen load_;
};

}  // namespace

LoadTuner::LoadTuner(const RunSpec& spec, int nodes, const Baseline& baseline, Apply apply)
    : tunable_(spec.tunable),
      nodes_(nodes),
      baseline_(baseline),
      apply_(std::move(apply)),
      load_(spec.fitted_load.value_or(FittedLoad{
          .op_timeout = spec.op_timeout, .rate = spec.rate, .clients = spec.concurrency})),
      is_settled_(spec.fitted_load.has_value()) {
  load_.clients = std::min(load_.clients, spec.concurrency);
  if (!is_settled_ && baseline.latency >= slow_idle_write) {
    raise_timeouts(least_timeout_in_latencies * baseline.latency);
    load_.why = "a write took " + format_duration(baseline.latency) + " in the idle cluster";
  }
  apply_(load_);
}

Gen LoadTuner::watch(Gen load) { return std::make_unique<Watched>(*this, std::move(load)); }

void LoadTuner::see(const Op& invocation, const Op& completion) {
  const std::lock_guard lock(mutex_);
  if (!sample_) sample_ = {.from = began_ = invocation.time};
  if (!may_change(completion.time)) return;
  Sample& sample = *sample_;
  ++sample.responses;
  // An earlier write says nothing about the present choice.
  if (invocation.f != baseline_.write || invocation.time < sample.from) return;
  const Nanos took = completion.time - invocation.time;
  if (completion.kind == Kind::ok || completion.error == compare_failed) {
    had_write_ = true;
    ++sample.by_node[invocation.node].prompt;
    sample.latencies.push_back(took);
  } else if (took >= shortest_timeout) {
    ++sample.by_node[invocation.node].timed_out;
    sample.timeouts.push_back(took);
  }
  const std::size_t writes = sample.latencies.size() + sample.timeouts.size();
  const Nanos length = writes >= writes_in_sample ? sample_length : 3 * sample_length;
  if (writes >= most_in_sample || (writes > 0 && completion.time - sample.from >= length))
    judge(std::exchange(sample, {.from = completion.time}), completion.time);
}

void LoadTuner::see_fault() {
  const std::lock_guard lock(mutex_);
  // Faults that the user chose do not wait for a slow system, and are not what overloaded it.
  const bool is_overloaded = had_bad_sample_ && !load_.why.empty();
  if (!is_overloaded) had_fault_ = true;
}

bool LoadTuner::is_tuning(Nanos now) const {
  const std::lock_guard lock(mutex_);
  return had_bad_sample_ && may_change(now) && now < began_ + longest_tuning;
}

std::optional<FittedLoad> LoadTuner::fitted() const {
  const std::lock_guard lock(mutex_);
  return load_.why.empty() ? std::nullopt : std::optional(load_);
}

bool LoadTuner::may_change(Nanos now) const {
  return !is_settled_ && (!had_write_ || (!had_fault_ && now < began_ + longest_tuning));
}

void LoadTuner::judge(Sample sample, Nanos now) {
  // Where only the leader serves, the other nodes may let every write time out.
  const bool times_out = std::ranges::none_of(
      sample.by_node, [](const auto& node) { return node.second.prompt > node.second.timed_out; });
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
  lower_rate(static_cast<double>(sample.responses) /
             std::chrono::duration<double>(now - sample.from).count());
  if (times_out) lower_clients();
  is_settled_ = load_ == old;
  if (is_settled_) return;
  load_.why = times_out ? "most writes timed out under more load"
                        : "a write took " + format_duration(latency) + " under load, and " +
                              format_duration(baseline_.latency) + " in the idle cluster";
  apply_(load_);
}

void LoadTuner::raise_timeouts(Nanos least) {
  least = std::chrono::ceil<std::chrono::milliseconds>(least);
  if (tunable_.op_timeout)
    load_.op_timeout =
        std::max(load_.op_timeout, std::min(op_timeout_in_least * least, longest_op_timeout));
  load_.least_timeout = std::clamp(least, load_.least_timeout, load_.op_timeout);
}

void LoadTuner::lower_rate(double sent) {
  if (tunable_.rate && load_.rate > least_rate)
    load_.rate = std::max(least_rate, std::round(std::min(load_.rate, sent) / 2));
}

void LoadTuner::lower_clients() {
  if (tunable_.clients)
    load_.clients = std::min(load_.clients,
                             nodes_ * std::max(least_clients_per_node, load_.clients / nodes_ / 2));
}

}  // namespace clew
