#include "reports/results/disturbances.h"

#include <algorithm>

namespace clew {
namespace {

using std::chrono::milliseconds;

constexpr double enough = 0.9;
constexpr std::size_t smooth = 5;  // Bins that are averaged, or chance would say when it is over.

// Ten times the slowest usual answer, and not so short that a pause between two calls counts.
Nanos outage_limit(const Results& results) {
  return std::clamp(10 * results.performance.p99_quiet, Nanos(milliseconds(200)),
                    Nanos(milliseconds(2000)));
}

// Ok completions over time.
struct Rates {
  Nanos width{1};
  std::vector<std::uint32_t> ok{};

  std::size_t bin(Nanos time) const {
    return std::min(ok.size() - 1, static_cast<std::size_t>(std::max(Nanos{0}, time) / width));
  }
  double around(std::size_t at) const {
    const std::size_t end = std::min(at + smooth, ok.size());
    double sum = 0;
    for (std::size_t i = at; i < end; ++i) sum += ok[i];
    return end > at ? sum / static_cast<double>(end - at) : 0;
  }
};

// Per bin, and over the stretches in which no fault was in force.
double quiet_median(const Rates& rates, const Results& results) {
  IntervalSweep disturbed;  // The starts of the bins that a fault touches.
  for (const FaultRecord& fault : results.faults)
    if (fault.verified && fault.applied != never)
      disturbed.add(fault.applied - rates.width, fault.healed);
  std::vector<double> quiet;
  const std::size_t end = rates.bin(end_of_load(results));
  for (std::size_t i = 0; i < end; ++i)
    if (disturbed.at(rates.width * static_cast<std::int64_t>(i)).empty())
      quiet.push_back(rates.around(i));
  if (quiet.size() < 2 * smooth) return 0;
  const auto middle = quiet.begin() + static_cast<std::ptrdiff_t>(quiet.size() / 2);
  std::nth_element(quiet.begin(), middle, quiet.end());
  return *middle;
}

Nanos full_rate_after(const Rates& rates, Nanos healed, double quiet) {
  if (quiet <= 0) return never;
  for (std::size_t i = rates.bin(healed); i + smooth <= rates.ok.size(); ++i)
    if (rates.around(i) >= enough * quiet)
      return std::max(Nanos{0}, rates.width * static_cast<std::int64_t>(i) - healed);
  return never;
}

class DisturbanceMeter final : public DisturbanceScan {
 public:
  DisturbanceMeter(const Results& results, Nanos end)
      : results_(results),
        limit_(outage_limit(results)),
        rates_{.width = std::clamp(end / 600, Nanos(milliseconds(10)), Nanos(milliseconds(500))),
               .ok = {0}},
        outages_(results.faults, results.final_reads_from, limit_) {
    for (const FaultRecord& fault : results.faults) {
      if (!fault.verified || fault.applied == never) continue;
      in_force_.add(fault.applied, fault.healed);
      awaiting_ok_.emplace_back(fault.applied, faults_.size());
      faults_.emplace_back(&fault, Disturbance{.id = fault.id});
    }
    std::ranges::sort(awaiting_ok_, std::greater());
  }

  void see(const ClientEvent& event) override {
    const Op& op = event.op;
    outages_.see(event);
    if (op.kind == Kind::invoke) return;
    rates_.ok.resize(static_cast<std::size_t>(std::max(Nanos{0}, op.time) / rates_.width) + 1);
    for (const std::size_t i : in_force_.at(op.time))
      count_in(faults_[i].second, op, *faults_[i].first);
    if (op.kind != Kind::ok) return;
    ++rates_.ok.back();
    for (; !awaiting_ok_.empty() && awaiting_ok_.back().first <= op.time; awaiting_ok_.pop_back())
      faults_[awaiting_ok_.back().second].second.first_ok = op.time - awaiting_ok_.back().first;
  }

  void see_unanswered(const ClientEvent& event) override { outages_.see_unanswered(event); }

  Disturbances result() const override {
    const OutageLog writes = outages_.writes();
    const double quiet = quiet_median(rates_, results_);
    Disturbances out{.outage_limit = limit_,
                     .outages = writes.has_requests() ? writes.listed() : outages_.reads().listed(),
                     .quiet_rate = quiet / std::chrono::duration<double>(rates_.width).count()};
    for (const auto& [fault, disturbance] : faults_) {
      out.faults.push_back(disturbance);
      if (fault->healed != never)
        out.faults.back().full_rate = full_rate_after(rates_, fault->healed, quiet);
    }
    return out;
  }

 private:
  static void count_in(Disturbance& out, const Op& completion, const FaultRecord& fault) {
    const Kind kind = completion.kind;
    const bool refused = kind == Kind::fail && completion.error == compare_failed;
    if (kind == Kind::ok) ++out.ops.ok;
    if (kind == Kind::info) ++out.ops.info;
    if (kind == Kind::fail) ++(refused ? out.refused : out.ops.fail);
    if (kind != Kind::ok && !refused && out.first_trouble == never)
      out.first_trouble = completion.time - fault.applied;
  }

  const Results& results_;
  const Nanos limit_;
  Rates rates_;
  OutageScan outages_;
  std::vector<std::pair<const FaultRecord*, Disturbance>> faults_;
  IntervalSweep in_force_;
  std::vector<std::pair<Nanos, std::size_t>>
      awaiting_ok_;  // When each was applied, the latest first.
};

}  // namespace

Nanos time_for_load(const Results& results) {
  Nanos time = results.time_limit;
  for (const FaultRecord& fault : results.faults)
    if (results.coverage.exam && fault.applied != never) time = std::max(time, fault.applied);
  return time;
}

Nanos end_of_load(const Results& results) {
  return results.time_limit > Nanos{0} ? std::min(time_for_load(results), results.final_reads_from)
                                       : results.final_reads_from;
}

std::unique_ptr<DisturbanceScan> scan_disturbances(const Results& results, Nanos end) {
  return std::make_unique<DisturbanceMeter>(results, end);
}

Disturbances measure_disturbances(const History& history, const Results& results) {
  const auto ops = history.ops();
  const auto last = std::find_if(ops.rbegin(), ops.rend(), [](const Op& op) {
    return op.process >= 0 && op.kind != Kind::invoke;
  });
  DisturbanceMeter meter(results, last == ops.rend() ? Nanos{1} : last->time);
  Scans(results.verbs, {&meter}).see_all(history);
  return meter.result();
}

}  // namespace clew
