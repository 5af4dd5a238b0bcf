#include "checkers/oracles/quiet_time.h"

#include <algorithm>

#include "checkers/oracles/duties.h"
#include "checkers/oracles/stall_limit.h"

namespace clew {
namespace {

constexpr Nanos lookahead = std::chrono::minutes(1);

bool is_quiet(const Duty& duty, const RunEvidence& run) {
  return duty.faults.empty() && duty.nodes == node_set(run, run.nodes);
}

}  // namespace

void QuietTime::advance_to(Nanos now) {
  now = std::min(now, never / 2);  // A damaged history may have any time.
  while (now_ < now) {
    if (ahead_.empty())
      for (const Duty& duty : duties_between(run_, now_, now + lookahead))
        ahead_.emplace_back(duty.to, is_quiet(duty, run_));
    const auto [end, is_quiet_stretch] = ahead_.front();
    const Nanos next = std::min(end, now);
    since_ = is_quiet_stretch ? std::min(since_, now_) : never;
    if (is_quiet_stretch) total_ += next - now_;
    now_ = next;
    if (next == end) ahead_.pop_front();
  }
}

Nanos QuietTime::settled_at() const {
  return since_ == never ? never : since_ + limit_of_duty(run_, stall_limit, since_, "");
}

bool QuietTime::lasts_at(Nanos time) const {
  return since_ != never && is_quiet(duties_between(run_, time, time).front(), run_);
}

}  // namespace clew
