#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "harness/generator.h"

namespace clew {

// Takes short leases, renews some of them, and lists those that are left. The oracle
// `lease-expiry` checks them.
class ExpiryLoad {
 public:
  // The end of a run waits for its last lease, which a short run is spared.
  static constexpr Nanos first_lease = std::chrono::seconds(10);

  // The operation that is due, if any. It has no key.
  std::optional<Op> next(const Context& context);
  void update(const Op& invocation, const Op& completion);

  // Lists the leases until none is left, or that is a finding.
  Gen await_expiry(const std::string& key) const;

 private:
  Nanos next_hold_ = first_lease, next_list_ = first_lease;
  std::int64_t held_ = 0;
  double renewal_share_ = 1;                     // Of a lease's time: when it is renewed.
  std::multimap<Nanos, std::int64_t> renewals_;  // By when they are due.
};

}  // namespace clew
