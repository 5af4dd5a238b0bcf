#include "workloads/expiry_load.h"

#include <utility>

#include "checkers/oracles/lease_expiry.h"

namespace clew {
namespace {

constexpr Nanos hold_gap = std::chrono::milliseconds(250),
                list_gap = std::chrono::milliseconds(120);
constexpr std::int64_t lease_time = 1;  // Seconds.

class AwaitExpiry final : public Generator {
 public:
  explicit AwaitExpiry(std::string key) : key_(std::move(key)) {}

  Next next(const Context& context) override {
    if (!end_) end_ = context.now + expiry_limit * 4 / 3;
    if (expired_ || context.now >= *end_) return Done{};
    if (context.now < next_) return Wait{next_};
    next_ = context.now + list_gap;
    return Op{.f = "list-leases", .key = key_};
  }
  void update(const Op& /*invocation*/, const Op& completion) override {
    const Value* held = completion.value.find("held");
    expired_ = expired_ || (held != nullptr && *held == Value(Value::List{}));
  }

 private:
  std::string key_;
  std::optional<Nanos> end_;
  Nanos next_{};
  bool expired_ = false;
};

}  // namespace

std::optional<Op> ExpiryLoad::next(const Context& context) {
  if (!renewals_.empty() && renewals_.begin()->first <= context.now)
    return Op{.f = "renew-lease", .value = renewals_.extract(renewals_.begin()).mapped()};
  if (context.now >= next_hold_) {
    next_hold_ = context.now + hold_gap;
    return Op{.f = "hold-lease", .value = Value::List{++held_, lease_time}};
  }
  if (context.now < next_list_) return std::nullopt;
  next_list_ = context.now + list_gap;
  renewal_share_ = 0.5 + 2 * context.rng.unit();
  return Op{.f = "list-leases"};
}

// Half of the leases are renewed, and half of those too late.
void ExpiryLoad::update(const Op& invocation, const Op& completion) {
  if (completion.kind != Kind::ok || invocation.f == "list-leases" || renewal_share_ > 1.5) return;
  const Value& lease =
      invocation.f == "hold-lease" ? invocation.value.as_list()[0] : invocation.value;
  const auto delay = std::chrono::round<Nanos>(std::chrono::seconds(lease_time) * renewal_share_);
  renewals_.emplace(completion.time + delay, lease.as_int());
}

Gen ExpiryLoad::await_expiry(const std::string& key) const {
  if (held_ == 0) return once_each({});
  return std::make_unique<AwaitExpiry>(key);
}

}  // namespace clew
