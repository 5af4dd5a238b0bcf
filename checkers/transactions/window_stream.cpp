#include "checkers/transactions/window_stream.h"

#include <stop_token>
#include <vector>

#include "checkers/transactions/cores.h"
#include "checkers/transactions/decide.h"
#include "checkers/transactions/from_ops.h"

namespace clew::txn {
namespace {

std::size_t values_in(const Value& value) {
  std::size_t count = 1;
  if (value.is_list())
    for (const Value& item : value.as_list()) count += values_in(item);
  return count;
}

class WindowStream final : public Stream {
 public:
  WindowStream(Datatype datatype, Level level, std::size_t window)
      : datatype_(datatype), level_(level), window_(window) {}

  void feed(const Op& op) override {
    constexpr Nanos interval = std::chrono::milliseconds(500);
    if (op.process < 0 || violation_) return;
    ops_.push_back(op);
    completed_ += op.kind == Kind::invoke ? 0 : 1;
    if (ops_.size() < window_ && op.time - checked_at_ < interval) return;
    check();
    if (ops_.size() >= window_) ops_.erase(ops_.begin(), ops_.begin() + std::ssize(ops_) / 2);
  }
  void finish() override {
    if (!ops_.empty() && !violation_) check();
  }
  void stop() override { stop_.request_stop(); }

  // Never valid: only the whole history shows that.
  Outcome outcome() const override { return violation_ ? Outcome::invalid : Outcome::unknown; }
  const std::optional<Violation>& violation() const override { return violation_; }
  std::uint64_t judged() const override { return judged_; }
  std::size_t bytes() const override {
    std::size_t values = 0;
    for (const Op& op : ops_) values += values_in(op.value);
    return ops_.capacity() * sizeof(Op) + values * sizeof(Value);
  }

 private:
  void check() {
    checked_at_ = ops_.back().time;
    judged_ = completed_;
    const TxnHistory history = from_ops(ops_, datatype_, true);
    const std::vector<Finding> findings = refute(history, level_, {.stop = stop_.get_token()});
    if (findings.empty()) return;
    const Finding& first = findings.front();
    const Id step = first.cases.empty() ? first.reads.front() : first.cases[0].cycle[0].step;
    violation_ = {history.json(history.keys[history.steps[step].key].name), Nanos{}};
    for (const Id id : named_by(history, first))
      if (const Txn& txn = history.txns[id]; txn.outcome == Kind::ok)
        violation_->at = std::max(violation_->at, txn.completed);
  }

  Datatype datatype_;
  Level level_;
  std::size_t window_;
  std::vector<Op> ops_{};
  Nanos checked_at_{};
  std::uint64_t completed_ = 0, judged_ = 0;
  std::stop_source stop_{};
  std::optional<Violation> violation_{};
};

}  // namespace

std::unique_ptr<Stream> window_stream(Datatype datatype, Level level, std::size_t window) {
  // With appends left out, a read may seem to end in a version that it did not read from.
  if (level.base == Base::read_atomic) level.base = Base::read_committed;
  return std::make_unique<WindowStream>(datatype, level, window);
}

}  // namespace clew::txn
