#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/generator.h"
#include "harness/run/baseline.h"
#include "harness/run/spec.h"
#include "harness/verbs.h"

namespace clew {

// What the first seconds of a run measure.
struct Measured {
  Nanos latency{}, election{}, restart{};
  double served = 0;  // Responses per second.
};

// The timeouts, load and pace that fit. `rate`: what was asked for; it is only ever lowered.
Calibration calibrate(const Measured& measured, double rate, bool may_lower_rate);

// Decides when each client sends its next request and how long it waits, and when the load has had
// enough service for the next fault. README.md has the policy. Thread-safe. It reads no clock.
class LoadController {
 public:
  using Apply = std::function<void(const FittedLoad&)>;

  LoadController(const RunSpec& spec, std::vector<Verb> verbs);

  // Calls `apply` with the first choice of timeouts and clients, and with each later one.
  void start(int nodes, const Baseline& baseline, Apply apply);
  Gen pace(Gen load);  // This must outlive the result.

  void see(const Op& invocation, const Op& completion);
  void see(const FaultRecord& fault);
  void see_start(const std::string& node, Nanos now);  // Of a server in the middle of a fault.
  bool begin_burst(Nanos now);  // If it does, workers that wait should ask again.

  // Whether the first fault should wait, since the last second was bad and the load may change.
  bool is_fitting(Nanos now) const;
  std::optional<FittedLoad> fitted() const;  // Nothing if the defaults fit.
  double rate() const;

  Measured take_sample(Nanos now);  // Latency and throughput since the previous call.
  // From now on, notes the first acknowledged write that was invoked after `time`, of any key or of
  // one that `counts`.
  void await_write_after(Nanos time, std::function<bool(const std::string& key)> counts = {});
  std::optional<Nanos> write_acknowledged() const;
  void set_calibration(const Calibration& calibration);
  std::optional<Calibration> calibration() const;

  void see_saturation();
  // From `from` on, a load in bursts is mostly for `node`, which does not serve. `never` ends that.
  void await_node(const std::string& node, Nanos from);
  void begin_recovery(Nanos now);
  Nanos end_recovery();  // Returns how long the full load takes to come back.

  // Whether each restarted node has served or had `restart`, and writes have made up for the
  // outages.
  bool has_recovered(Nanos now, Nanos restart) const;

 private:
  class Paced;
  struct Sample {
    Nanos from{};
    std::int64_t responses = 0;
    std::map<std::string, int> surplus{};  // By node: prompt writes less those that timed out.
    std::vector<Nanos> latencies{}, timeouts{};
  };
  struct Turn {
    std::optional<Nanos> due{};
    int burst_left = 0;
  };

  // These need the mutex.
  bool holds_back(const Context& context);
  Nanos next_turn(const Context& context, double rate);
  bool may_fit(Nanos now) const;
  void fit(const Op& invocation, const Op& completion);
  void fit(Sample sample, Nanos now);
  void raise_timeouts(Nanos least);

  const RunSpec& spec_;
  const std::vector<Verb> verbs_;
  mutable std::mutex mutex_;  // Guards the rest.

  // Fitting.
  int nodes_ = 0, samples_without_gain_ = 0;
  Baseline baseline_{};
  Apply apply_{};
  FittedLoad load_;
  std::optional<Sample> writes_{};
  std::optional<double> rate_before_{};  // While a lower one is on trial against a queue.
  Nanos began_{}, last_latency_ = Nanos::max();
  bool is_settled_ = true, had_fault_ = false, had_write_ = false, had_bad_sample_ = false;

  // Calibration.
  std::optional<Calibration> calibration_;
  Sample operations_{};
  Nanos write_after_ = never;
  std::function<bool(const std::string&)> counts_key_{};
  std::optional<Nanos> write_acknowledged_{};

  // Relief, and the wait for a slow system. Both maps say since when a node has not served.
  bool is_saturated_;
  std::map<std::string, Nanos, std::less<>> starting_{}, maybe_starting_{};
  std::set<std::string> floods_{};  // Those in force, by id.
  Nanos next_request_{}, recovery_begin_ = never;
  Nanos last_write_{}, last_heal_{}, outages_{}, serving_since_{};

  // Bursts.
  Nanos next_burst_{}, free_slot_{};
  std::string awaited_node_{};
  Nanos awaited_from_ = never;
  std::map<int, Turn> turns_{};  // By worker.
};

}  // namespace clew
