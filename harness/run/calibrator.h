#pragma once

#include <atomic>
#include <mutex>
#include <optional>
#include <vector>

#include "harness/generator.h"
#include "harness/records/calibration.h"
#include "harness/run/load_bursts.h"
#include "harness/verb.h"

namespace clew {

// What the first seconds of a run measure.
struct Measured {
  Nanos latency{}, election{}, restart{};
  double served = 0;  // Responses per second.
};

// The timeouts, load and pace that fit. `rate`: what was asked for; it is only ever lowered.
Calibration calibrate(const Measured& measured, double rate, bool may_lower_rate);

// Measures a load, and once the calibration is known makes the load follow it. Thread-safe.
class Calibrator {
 public:
  Calibrator(double rate, bool sets_read_timeout, std::optional<Calibration> known,
             std::optional<Nanos> burst_gap = {});

  // `load`, at the calibrated rate and with the calibrated read timeout. This must outlive it.
  Gen pace(Gen load, std::vector<Verb> verbs);
  double rate() const { return rate_; }  // Until the calibration is known.
  void set_rate(double rate) { rate_ = rate; }
  LoadBursts& bursts() { return bursts_; }

  // Latency and throughput since the previous call.
  Measured take_sample(Nanos now);
  // From now on, notes the first acknowledged write that was invoked after `time`.
  void await_write_after(Nanos time);
  std::optional<Nanos> write_acknowledged() const;

  void set(const Calibration& calibration);
  std::optional<Calibration> known() const;

 private:
  class Paced;

  std::atomic<double> rate_;
  const bool sets_read_timeout_;
  LoadBursts bursts_;
  mutable std::mutex mutex_;  // Guards all below.
  std::optional<Calibration> known_;
  std::vector<Nanos> latencies_{};
  Nanos sample_start_{};
  Nanos write_after_ = Nanos::max();
  std::optional<Nanos> write_acknowledged_{};
};

}  // namespace clew
