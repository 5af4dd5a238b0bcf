#include "reports/results/disturbances.h"

#include <algorithm>

#include "reports/results/load_pauses.h"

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

// The times without an ok among some completions.
struct OutageLog {
  std::vector<Outage> outages{};
  Nanos last_ok = never, last{};  // At first, the first completion stands for an ok.

  void add(const Op& completion, Nanos limit) {
    last = completion.time;
    if (last_ok == never) last_ok = last;
    if (completion.kind == Kind::ok) close(limit);
  }
  void close(Nanos limit) {
    if (last_ok != never && last - last_ok > limit) outages.push_back({last_ok, last});
    last_ok = last;
  }
};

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
  for (std::size_t i = 0; i + 1 < rates.ok.size(); ++i)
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
               .ok = {0}} {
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
    if (op.kind == Kind::invoke) return;
    if (event.changes) writes_.add(op, limit_);
    if (writes_.last_ok == never) all_.add(op, limit_);
    rates_.ok.resize(static_cast<std::size_t>(std::max(Nanos{0}, op.time) / rates_.width) + 1);
    for (const std::size_t i : in_force_.at(op.time))
      count_in(faults_[i].second, op, *faults_[i].first);
    if (op.kind != Kind::ok) return;
    ++rates_.ok.back();
    for (; !awaiting_ok_.empty() && awaiting_ok_.back().first <= op.time; awaiting_ok_.pop_back())
      faults_[awaiting_ok_.back().second].second.first_ok = op.time - awaiting_ok_.back().first;
  }

  Disturbances result() const override {
    OutageLog log = writes_.last_ok == never ? all_ : writes_;
    log.close(limit_);
    const LoadPauses pauses(results_.faults, writes_.last_ok != never);
    std::erase_if(log.outages,
                  [&](const Outage& it) { return pauses.unpaused(it.from, it.to) <= limit_; });
    for (Outage& it : log.outages) it.from = std::min(pauses.first_chance(it.from), it.to);
    const double quiet = quiet_median(rates_, results_);
    Disturbances out{.outage_limit = limit_,
                     .outages = std::move(log.outages),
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
  OutageLog writes_, all_;
  std::vector<std::pair<const FaultRecord*, Disturbance>> faults_;
  IntervalSweep in_force_;
  std::vector<std::pair<Nanos, std::size_t>>
      awaiting_ok_;  // When each was applied, the latest first.
};

}  // namespace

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
