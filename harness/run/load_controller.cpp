#include "harness/run/load_controller.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "harness/fault_effects.h"

namespace clew {
namespace {

using namespace std::chrono_literals;

constexpr Nanos first_read_timeout = 1s;
constexpr Nanos longest_relief = 1200ms;  // The node may be cut off, or without a majority.
constexpr Nanos gap_in_relief = 10ms, gap_in_recovery = 3ms, recheck_interval = 50ms;
// The responses right after a heal are worth the full load.
constexpr Nanos full_load_after_heal = 100ms;

constexpr Nanos gap_at_silent_node = 200ms, gap_beside_silent_node = 2s;  // For each client.
constexpr int requests_in_burst = 2;  // Such as a write, and a read that may miss it.
// Before each of them, on a log scale: from less than a round trip to many.
constexpr double shortest_pause_ns = 1e5, longest_pause_ns = 1e8;

constexpr Nanos shortest_outage = 1s;
constexpr int run_time_per_outage = 4;  // The outage of the last fault comes on top.
// Or one long outage would hold back all other faults of the run.
constexpr Nanos ample_service = 3s;

}  // namespace

class LoadController::Paced final : public Generator {
 public:
  Paced(LoadController& controller, Gen load) : controller_(controller), load_(std::move(load)) {}

  Next next(const Context& context) override {
    const double rate = controller_.rate();
    const std::lock_guard lock(controller_.mutex_);
    if (controller_.holds_back(context)) return Wait{context.now + recheck_interval};
    // stagger() draws operations ahead of their time, which a burst could not overtake.
    const bool takes_turns = rate > 0 && controller_.spec_.burst_gap;
    if (const Nanos due = takes_turns ? controller_.next_turn(context, rate) : context.now;
        context.now < due)
      return Wait{due};
    if (std::exchange(rate_, rate) != rate || !paced_)
      paced_ = rate > 0 && !takes_turns ? stagger(rate, borrow(*load_)) : borrow(*load_);
    Next next = paced_->next(context);
    if (const Op* op = std::get_if<Op>(&next)) {
      if (takes_turns) controller_.turns_[context.worker].due.reset();
      const auto& known = controller_.calibration_;
      const Nanos of_read = known ? known->read_timeout : first_read_timeout;
      timeouts_[context.worker] =
          controller_.spec_.calibrates_timeouts && op->f == "read" ? of_read : never;
    }
    return next;
  }
  void update(const Op& invocation, const Op& completion) override {
    load_->update(invocation, completion);
    controller_.see(invocation, completion);
  }
  Nanos patience(int worker) const override {
    return std::min(timeouts_.at(worker), load_->patience(worker));
  }

 private:
  LoadController& controller_;
  const Gen load_;
  std::map<int, Nanos> timeouts_{};  // By worker, of its current operation.
  double rate_ = 0;
  Gen paced_{};  // load_ at rate_.
};

LoadController::LoadController(const RunSpec& spec, std::vector<Verb> verbs)
    : spec_(spec),
      verbs_(std::move(verbs)),
      load_(spec.fitted_load.value_or(FittedLoad{
          .op_timeout = spec.op_timeout, .rate = spec.rate, .clients = spec.concurrency})),
      calibration_(spec.calibration),
      is_saturated_(spec.calibration && spec.calibration->rate < spec.rate) {}

Gen LoadController::pace(Gen load) { return std::make_unique<Paced>(*this, std::move(load)); }

double LoadController::rate() const {
  const std::lock_guard lock(mutex_);
  return calibration_ ? calibration_->rate : load_.rate;
}

void LoadController::see(const Op& invocation, const Op& completion) {
  constexpr std::size_t max_latencies = 100'000;
  const Nanos now = completion.time;
  const std::lock_guard lock(mutex_);
  fit(invocation, completion);
  if (!calibration_ && operations_.latencies.size() < max_latencies)
    operations_.latencies.push_back(now - invocation.time);
  if (completion.kind != Kind::ok) return;
  starting_.erase(invocation.node);
  maybe_starting_.erase(completion.server());
  if (!changes(verbs_, invocation.f)) return;
  if (invocation.time > write_after_ && !write_acknowledged_ &&
      (!counts_key_ || counts_key_(invocation.key)))
    write_acknowledged_ = now;
  if (const Nanos gap = now - std::exchange(last_write_, std::max(now, last_write_));
      gap >= shortest_outage) {
    outages_ += gap;
    serving_since_ = now;
  }
}

void LoadController::see(const FaultRecord& fault) {
  if (fault.applied == never) return;
  const FaultEffects effects = effects_of(fault);
  const std::lock_guard lock(mutex_);
  if (effects.floods) floods_.insert(fault.id);
  if (fault.healing != never) floods_.erase(fault.id);
  if (fault.healed == never) {
    // Faults that the user chose do not wait for a slow system, and are not what overloaded it.
    const bool is_overloaded = had_bad_sample_ && !load_.why.empty();
    had_fault_ = had_fault_ || !is_overloaded;
    return;
  }
  // If no write has ever succeeded, the load may have none.
  if (last_write_ > Nanos{0}) last_heal_ = std::max(last_heal_, fault.healed);
  if (!effects.restarts_servers) return;
  for (const std::string& node : nodes_hit(fault.hit)) {
    maybe_starting_[node] = fault.healing;
    if (is_saturated_ && (effects.ends_with_restart || effects.stops_nodes))
      starting_[node] = fault.healed;
  }
}

void LoadController::see_start(const std::string& node, Nanos now) {
  const std::lock_guard lock(mutex_);
  starting_[node] = now;
}

void LoadController::see_saturation() {
  const std::lock_guard lock(mutex_);
  is_saturated_ = true;
}

void LoadController::await_node(const std::string& node, Nanos from) {
  const std::lock_guard lock(mutex_);
  awaited_node_ = node;
  awaited_from_ = from;
}

void LoadController::begin_recovery(Nanos now) {
  const std::lock_guard lock(mutex_);
  if (is_saturated_) recovery_begin_ = now + full_load_after_heal;
}

Nanos LoadController::end_recovery() {
  const std::lock_guard lock(mutex_);
  return std::exchange(recovery_begin_, never) == never ? Nanos{0} : recheck_interval / 2;
}

bool LoadController::holds_back(const Context& context) {
  if (!is_saturated_) return false;
  std::erase_if(starting_,
                [&](const auto& it) { return it.second + longest_relief < context.now; });
  const bool is_urgent = !starting_.empty() || !floods_.empty();
  const bool recovers =
      recovery_begin_ <= context.now && context.now - recovery_begin_ < longest_relief;
  if ((!is_urgent && !recovers) || starting_.contains(context.node) || context.large_value)
    return false;
  if (context.now < next_request_) return true;
  next_request_ = context.now + (is_urgent ? gap_in_relief : gap_in_recovery);
  return false;
}

bool LoadController::begin_burst(Nanos now) {
  const std::lock_guard lock(mutex_);
  if (!spec_.burst_gap || now < next_burst_) return false;
  next_burst_ = now + *spec_.burst_gap;
  free_slot_ = now;
  for (auto& [worker, turn] : turns_) turn = {.burst_left = requests_in_burst};
  return true;
}

Nanos LoadController::next_turn(const Context& context, double rate) {
  Turn& turn = turns_[context.worker];
  if (!turn.due && turn.burst_left > 0) {
    --turn.burst_left;
    const double spread = std::pow(longest_pause_ns / shortest_pause_ns, context.rng.unit());
    turn.due = context.now + Nanos(std::llround(shortest_pause_ns * spread));
  } else if (!turn.due && context.now >= awaited_from_) {
    // A verdict needs many failures at that node, and only a few responses from the others.
    turn.due =
        context.now + (context.node == awaited_node_ ? gap_at_silent_node : gap_beside_silent_node);
  } else if (!turn.due) {
    turn.due = std::max(free_slot_, context.now);
    free_slot_ = *turn.due + Nanos(std::llround(context.rng.unit() * 2e9 / rate));
  }
  return *turn.due;
}

bool LoadController::has_recovered(Nanos now, Nanos restart) const {
  const std::lock_guard lock(mutex_);
  return last_write_ >= last_heal_ &&
         (outages_ * run_time_per_outage <= now || serving_since_ + ample_service <= last_write_) &&
         std::ranges::all_of(maybe_starting_,
                             [&](const auto& it) { return it.second + restart <= now; });
}

}  // namespace clew
