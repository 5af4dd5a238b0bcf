#include "harness/run/load_end.h"

#include <algorithm>
#include <utility>

namespace clew {

class LoadEnd::Limited final : public Generator {
 public:
  Limited(const std::atomic<Nanos>& end, Gen load) : end_(end), load_(std::move(load)) {}

  Next next(const Context& context) override {
    return time_limit(end_, borrow(*load_))->next(context);
  }
  void update(const Op& invocation, const Op& completion) override {
    load_->update(invocation, completion);
  }
  Nanos patience(int worker) const override { return load_->patience(worker); }

 private:
  const std::atomic<Nanos>& end_;
  Gen load_;
};

void LoadEnd::update(Nanos now, Nanos last_write, const std::vector<FaultRecord>& faults) {
  constexpr Nanos margin = std::chrono::seconds(2);
  Nanos since = last_write;
  for (const FaultRecord& fault : faults)
    if (fault.applied != never) since = std::max(since, fault.healed);
  const bool is_outage =
      last_write >= Nanos{0} && now - last_write >= notable_outage && since <= time_limit_;
  end_ = is_outage ? std::max(time_limit_, since + progress_limit + margin) : time_limit_;
}

Gen LoadEnd::apply_to(Gen load) const { return std::make_unique<Limited>(end_, std::move(load)); }

}  // namespace clew
