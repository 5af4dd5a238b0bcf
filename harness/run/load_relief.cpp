#include "harness/run/load_relief.h"

#include <utility>

#include "harness/fault_effects.h"

namespace clew {
namespace {

// The node may be cut off, or without a majority.
constexpr Nanos longest_relief = std::chrono::milliseconds(1200);
constexpr Nanos gap_in_relief = std::chrono::milliseconds(10);
constexpr Nanos gap_in_recovery = std::chrono::milliseconds(3);
// The responses right after a heal are worth the full load.
constexpr Nanos full_load_after_heal = std::chrono::milliseconds(100);
constexpr Nanos recheck_interval = std::chrono::milliseconds(50);

}  // namespace

class LoadRelief::Relieved final : public Generator {
 public:
  Relieved(LoadRelief& relief, Gen load) : relief_(relief), load_(std::move(load)) {}

  Next next(const Context& context) override {
    if (relief_.holds_back(context)) return Wait{context.now + recheck_interval};
    return load_->next(context);
  }
  void update(const Op& invocation, const Op& completion) override {
    load_->update(invocation, completion);
    if (completion.kind == Kind::ok) relief_.see_success(invocation);
  }
  Nanos patience(int worker) const override { return load_->patience(worker); }

 private:
  LoadRelief& relief_;
  const Gen load_;
};

void LoadRelief::enable() {
  const std::lock_guard lock(mutex_);
  enabled_ = true;
}

void LoadRelief::see(const FaultRecord& fault) {
  const FaultEffects effects = effects_of(fault);
  const std::lock_guard lock(mutex_);
  if (!enabled_) return;
  if (effects.floods && fault.applied != never) floods_.insert(fault.id);
  if (fault.healing != never) floods_.erase(fault.id);
  const bool restarts =
      effects.ends_with_restart || (effects.stops_nodes && effects.restarts_servers);
  if (fault.healed == never || !restarts) return;
  for (const std::string& server : nodes_hit(fault.hit))
    starting_[server.substr(0, server.find('/'))] = fault.healed;
}

void LoadRelief::see_start(const std::string& node, Nanos now) {
  const std::lock_guard lock(mutex_);
  if (enabled_) starting_[node] = now;
}

void LoadRelief::begin_recovery(Nanos now) {
  const std::lock_guard lock(mutex_);
  if (enabled_) recovery_begin_ = now + full_load_after_heal;
}

Nanos LoadRelief::end_recovery() {
  const std::lock_guard lock(mutex_);
  return std::exchange(recovery_begin_, never) == never ? Nanos{0} : recheck_interval / 2;
}

Gen LoadRelief::apply_to(Gen load) { return std::make_unique<Relieved>(*this, std::move(load)); }

bool LoadRelief::holds_back(const Context& context) {
  const std::lock_guard lock(mutex_);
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

void LoadRelief::see_success(const Op& invocation) {
  const std::lock_guard lock(mutex_);
  starting_.erase(invocation.node);
}

}  // namespace clew
