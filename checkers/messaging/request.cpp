#include "checkers/messaging/request.h"

#include "harness/error.h"
#include "harness/util/excerpt.h"

namespace clew::messaging {
namespace {

class HistoryRequests final : public Requests {
 public:
  explicit HistoryRequests(const History& history) : history_(history) {
    const auto ops = history.ops();
    for (std::uint32_t i = 0; i < ops.size(); ++i)
      if (ops[i].process >= 0 && ops[i].kind == Kind::invoke) invocations_.push_back(i);
  }

  std::uint32_t size() const override { return static_cast<std::uint32_t>(invocations_.size()); }
  const Op& invocation(std::uint32_t at, Buffer& /*buffer*/) const override {
    return history_.ops()[invocations_[at]];
  }
  Exchange exchange(std::uint32_t at, Buffer& buffer) const override {
    const Op& op = invocation(at, buffer);
    const std::size_t end = history_.completion(invocations_[at]);
    const Op* completion = end == History::none ? nullptr : &history_.ops()[end];
    return {{at, op, completion}, &op, completion};
  }
  std::int64_t client(std::int64_t process) const override { return history_.client(process); }

 private:
  const History& history_;
  std::vector<std::uint32_t> invocations_;
};

}  // namespace

Verdict RequestChecker::check(const History& history, const Limits& limits,
                              std::stop_token stop) const {
  return check_requests(HistoryRequests(history), limits, std::move(stop));
}

void reject(const Op& op, const std::string& problem) {
  throw UsageError("event " + std::to_string(op.index) + ": the " + excerpt(op.f, 40) + " " +
                   problem);
}

}  // namespace clew::messaging
