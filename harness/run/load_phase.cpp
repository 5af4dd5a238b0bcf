#include "harness/run/load_phase.h"

#include <algorithm>
#include <thread>

#include "nemesis/progress_wait.h"
#include "workloads/owed_operations.h"

namespace clew {
namespace {

constexpr Nanos notable_outage = std::chrono::seconds(5);  // The cluster may be dead.
constexpr Nanos outage_poll = std::chrono::milliseconds(200);
constexpr double probing_rate = 50;  // More would fill the history with errors.

// A load ends when its last client does, and faults are healed only then. So a pause that waits for
// an event which never comes must end with the load's time.
std::jthread wake_clients_at(Nanos end, const LoadPhase::Setting& setting) {
  return std::jthread([end, &setting](const std::stop_token& stop) {
    for (Nanos pause = end - setting.now(); sleep_for(pause, stop); pause = outage_poll)
      for (std::size_t worker = 0; worker < setting.runner.workers(); ++worker)
        setting.runner.pause(worker, false);
  });
}

// `limited` is `load` with a rate and an end. What a worker owes passes both.
class WithOwedOperations final : public Generator {
 public:
  WithOwedOperations(Generator& load, Gen limited) : load_(load), limited_(std::move(limited)) {}

  Next next(const Context& context) override {
    const bool is_owed = debts_ != nullptr && debts_->owes_next(context.worker);
    return is_owed ? load_.next(context) : limited_->next(context);
  }
  void update(const Op& invocation, const Op& completion) override {
    limited_->update(invocation, completion);
  }
  Nanos patience(int worker) const override { return limited_->patience(worker); }

 private:
  Generator& load_;
  const OwesOperations* debts_ = dynamic_cast<const OwesOperations*>(&load_);
  Gen limited_;
};

}  // namespace

void LoadPhase::run(Gen paced_load, const std::stop_token& stop) {
  end_.move_limit(setting_.spec.time_limit + setting_.extra_time());
  end_.update(setting_.now(), Nanos{-1}, {});
  std::jthread outages;
  if (setting_.outlasts_outages)
    outages = std::jthread([this](const std::stop_token& own) {
      while (sleep_for(outage_poll, own))
        setting_.faults.inspect([this](const auto& faults) {
          end_.update(setting_.now(), setting_.writes.last_acknowledgement(), faults);
        });
    });
  const std::jthread waking =
      wake_clients_at(setting_.spec.time_limit + setting_.extra_time(), setting_);
  WithOwedOperations load(setting_.load, end_.apply_to(std::move(paced_load)));
  setting_.runner.run(load, stop);
}

void LoadPhase::outlast(const std::function<bool()>& is_stalled, const std::stop_token& stop) {
  send_slowly_while(is_stalled, ProgressWait::in_bare_majority, stop);
}

bool LoadPhase::needs_write() const {
  const Nanos last = setting_.writes.last_acknowledgement();
  // If none has ever succeeded, the load may have none.
  return has_written() && (last < last_heal() || last + notable_outage < setting_.now() ||
                           last < setting_.writes.last_unanswered());
}

bool LoadPhase::has_stalled() const {
  const Nanos last = setting_.writes.last_acknowledgement();
  return last >= Nanos{0} && last + setting_.writes.longest_outage() < setting_.now();
}

bool LoadPhase::await_write(bool was_repaired, const std::stop_token& stop) {
  const Nanos last = setting_.writes.last_acknowledgement();
  const Nanos longest = setting_.writes.longest_outage();
  const auto is_silent = [&] { return setting_.writes.last_acknowledgement() == last; };
  const bool had_its_time =
      setting_.outlasts_outages && !was_repaired &&
      std::max(last + setting_.writes.idle_time(setting_.now()), last_heal()) + longest <
          setting_.now();
  const Nanos limit = (had_its_time ? notable_outage : longest) + 2 * setting_.runner.op_timeout();
  // The checks count only the time in which a write was pending.
  const auto counted_time = [&] {
    const Nanos now = setting_.now();
    return now - setting_.writes.idle_time(now);
  };
  const Nanos end = counted_time() + limit;
  send_slowly_while([&] { return is_silent() && counted_time() < end; }, 2 * limit, stop);
  return !is_silent() || stop.stop_requested();
}

void LoadPhase::await_nodes(const std::function<bool()>& is_open, const std::stop_token& stop) {
  send_slowly_while(is_open, 2 * setting_.writes.longest_outage(), stop);
}

void LoadPhase::send_slowly_while(const std::function<bool()>& condition, Nanos limit,
                                  const std::stop_token& stop) {
  if (!condition() || stop.stop_requested()) return;
  const double most = setting_.rate(),
               rate = most > 0 ? std::min(most, probing_rate) : probing_rate;
  WithOwedOperations more(
      setting_.load,
      time_limit(setting_.now() + limit, until([&](const Op& /*any*/) { return !condition(); },
                                               stagger(rate, borrow(setting_.load)))));
  const std::jthread waking = wake_clients_at(setting_.now() + limit, setting_);
  setting_.runner.run(more, stop);
}

Nanos LoadPhase::last_heal() const {
  Nanos last{};
  for (const FaultRecord& fault : setting_.faults.records())
    if (fault.applied != never && fault.healed != never) last = std::max(last, fault.healed);
  return last;
}

}  // namespace clew
