#include "checkers/likely/queue_object.h"

#include <algorithm>
#include <utility>

#include "checkers/engines/events.h"
#include "checkers/likely/pending_lists.h"

namespace clew {
namespace {

class QueueObject final : public UndoableObject {
 public:
  QueueObject(std::vector<QueueCall> calls, bool in_order)
      : calls_(std::move(calls)),
        in_order_(in_order),
        by_value_(calls_.size(), count_values()),
        by_return_(calls_.size(), 1) {
    std::vector<std::uint8_t> is_dequeued(count_values());
    for (const QueueCall& call : calls_)
      if (!call.enqueue) is_dequeued[call.value] = 1;
    planned_.reserve(calls_.size());
    for (const QueueCall& call : calls_) {
      planned_.push_back(
          planned_call(call, call.value == nil_atom, 2 * std::size_t{call.value} + call.enqueue));
      if (call.enqueue && (call.known() || is_dequeued[call.value] == 0))
        planned_.back().role = PlannedCall::Role::useless;
    }
    for (const std::uint32_t event : events_of(calls_)) {
      const QueueCall& call = calls_[event / 2];
      if (!call.enqueue || !call.known()) continue;
      if (event % 2 == 0) by_value_.append(call.value, event / 2);
      if (event % 2 != 0) by_return_.append(0, event / 2);
    }
  }

  const std::vector<PlannedCall>& calls() const override { return planned_; }

  bool apply(CallId id, const Horizon& horizon) override {
    const QueueCall& call = calls_[id];
    const Step last = steps_.back();
    const CallId offered = last.call != no_call && calls_[last.call].enqueue ? last.call : no_call;
    Step step{id, no_call, std::max(last.time, call.inv)};
    if (offered != no_call) {
      if (call.enqueue || call.value != calls_[offered].value) return false;
      step.source = offered;
    } else if (call.enqueue) {
      if (call.inv > next_enqueued_before(horizon)) return false;
    } else if (call.known() && call.value == nil_atom) {
      if (first_return() < step.time) return false;
    } else {
      // An indeterminate dequeue removes the element that is most in the way.
      step.source = call.known() ? source_of(call.value, horizon) : by_return_.first(0);
      if (by_return_.is_end(step.source) || calls_[step.source].inv > horizon.now) return false;
      step.time = std::max(step.time, calls_[step.source].inv);
    }
    steps_.push_back(step);
    if (step.source == no_call) return true;
    by_value_.remove(step.source);
    by_return_.remove(step.source);
    hash_ ^= hash_of(step.source);
    return true;
  }

  void undo(CallId /*id*/) override {
    const CallId source = steps_.back().source;
    steps_.pop_back();
    if (source == no_call) return;
    hash_ ^= hash_of(source);
    by_return_.restore(source);
    by_value_.restore(source);
  }

  std::uint64_t state_hash() const override {
    const CallId last = steps_.back().call;
    const bool offers = last != no_call && calls_[last].enqueue;
    return hash_all(
        {hash_, offers ? calls_[last].value : nil_atom, first_return() < steps_.back().time});
  }

  void aim_at(std::span<const CallId> targets) override { targets_ = targets; }
  std::size_t first_helped(CallId id) const override {
    if (!calls_[id].enqueue) return 0;
    const auto found = std::ranges::find(targets_, calls_[id].value,
                                         [this](CallId target) { return calls_[target].value; });
    return found == targets_.end() ? helps_none
                                   : static_cast<std::size_t>(found - targets_.begin());
  }

  // How many elements are in the way.
  std::size_t distance(CallId id) const override {
    constexpr std::size_t far = 16;
    std::size_t count = 0;
    for (auto at = by_return_.first(0);
         count < far && !by_return_.is_end(at) && calls_[at].ret < steps_.back().time &&
         calls_[at].value != calls_[id].value;
         at = by_return_.next(at))
      ++count;
    return count;
  }

  // Each enqueue takes effect as late as it can: at its return, right before its dequeue, or
  // before the next one in the line.
  std::vector<CallId> complete(std::vector<CallId> order) const override {
    std::vector<std::pair<Position, CallId>> timed;
    for (const Step& step : std::span(steps_).subspan(1)) {
      if (step.source != no_call)
        timed.emplace_back(std::min(step.time, calls_[step.source].ret), step.source);
      if (!calls_[step.call].enqueue) timed.emplace_back(step.time, step.call);
    }
    for (auto id = by_return_.first(0); !by_return_.is_end(id); id = by_return_.next(id))
      timed.emplace_back(calls_[id].ret, id);
    Position next = no_position;
    for (std::size_t at = timed.size(); in_order_ && at-- > 0;)
      if (calls_[timed[at].second].enqueue)
        next = timed[at].first = std::min(next, timed[at].first);
    std::ranges::stable_sort(timed, {}, [](const auto& entry) { return entry.first; });
    order.clear();
    for (const auto& [time, id] : timed) order.push_back(id);
    return order;
  }

 private:
  struct Step {
    CallId call = no_call;
    CallId source = no_call;  // The enqueue whose element it takes.
    Position time = -1;       // The latest invocation so far.
  };

  std::size_t count_values() const {
    Atom last = nil_atom;
    for (const QueueCall& call : calls_) last = std::max(last, call.value);
    return std::size_t{last} + 1;
  }
  std::uint64_t hash_of(CallId source) const {
    return calls_[source].known() ? hash_all({source}) : 0;
  }
  Position first_return() const {
    const auto first = by_return_.first(0);
    return by_return_.is_end(first) ? no_position : calls_[first].ret;
  }
  // The enqueue of the next element to leave began before this.
  Position next_enqueued_before(const Horizon& horizon) const {
    return in_order_ ? std::min(horizon.now, first_return()) : horizon.now;
  }
  CallId source_of(Atom value, const Horizon& horizon) const {
    CallId best = no_call;
    Position end = next_enqueued_before(horizon);
    for (auto id = by_value_.first(value); !by_value_.is_end(id) && calls_[id].inv < end;
         id = by_value_.next(id)) {
      if (best == no_call || calls_[id].ret < calls_[best].ret) best = id;
      end = std::min(end, calls_[id].ret);
    }
    return best;
  }

  const std::vector<QueueCall> calls_;
  const bool in_order_;
  std::vector<PlannedCall> planned_;
  // The known enqueues whose elements have not left.
  PendingLists by_value_;  // By invocation.
  PendingLists by_return_;
  std::vector<Step> steps_ = std::vector<Step>(1);
  std::uint64_t hash_ = 0;
  std::span<const CallId> targets_;
};

}  // namespace

std::unique_ptr<UndoableObject> queue_object(std::vector<QueueCall> calls, bool in_order) {
  return std::make_unique<QueueObject>(std::move(calls), in_order);
}

}  // namespace clew
