#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "harness/generator.h"
#include "harness/run/baseline.h"
#include "harness/run/spec.h"
#include "harness/store/fitted_load.h"

namespace clew {

// How long the first fault may wait for a LoadTuner.
inline Nanos longest_hold(const RunSpec& spec) { return spec.time_limit / 4; }

// Fits the timeouts, the rate and the number of clients to the system: by the baseline's latency,
// and then by each second of load, until writes succeed promptly. It stops at the first fault,
// because less load could cure a stall; only a run in which no write has succeeded goes on.
// Thread-safe. It reads no clock, so a simulated run stays deterministic.
class LoadTuner {
 public:
  using Apply = std::function<void(const FittedLoad&)>;

  // Calls `apply` with the first choice, and with each later one.
  LoadTuner(const RunSpec& spec, int nodes, const Baseline& baseline, Apply apply);

  Gen watch(Gen load);  // This must outlive the result.
  void see(const Op& invocation, const Op& completion);
  void see_fault();

  // Whether the last second was bad, and the choice may still change.
  bool is_tuning(Nanos now) const;
  std::optional<FittedLoad> fitted() const;  // Nothing if the defaults fit.

 private:
  struct Writes {
    int prompt = 0, timed_out = 0;
  };
  struct Sample {
    Nanos from{};
    std::int64_t responses = 0;
    std::map<std::string, Writes> by_node{};
    std::vector<Nanos> latencies{}, timeouts{};  // Of writes.
  };

  bool may_change(Nanos now) const;
  void judge(Sample sample, Nanos now);
  void raise_timeouts(Nanos least);
  void lower_rate(double sent);
  void lower_clients();

  const RunSpec::Tunable tunable_;
  const int nodes_;
  const Baseline baseline_;
  const Apply apply_;
  mutable std::mutex mutex_;  // Guards the rest.
  FittedLoad load_;
  std::optional<Sample> sample_{};
  std::optional<double> rate_before_{};  // While a lower one is on trial against a queue.
  int samples_without_gain_ = 0;
  Nanos began_{}, last_latency_ = Nanos::max();
  bool is_settled_ = false, had_fault_ = false, had_write_ = false, had_bad_sample_ = false;
};

}  // namespace clew
