#include "checkers/likely/counter_object.h"

#include <utility>

#include "checkers/likely/headroom.h"

namespace clew {
namespace {

class CounterObject final : public UndoableObject {
 public:
  CounterObject(std::vector<PlannedCall> planned, std::vector<TallyCall> calls)
      : planned_(std::move(planned)), count_(std::move(calls)) {}

  const std::vector<PlannedCall>& calls() const override { return planned_; }

  bool apply(CallId id, const Horizon& /*horizon*/) override {
    const auto& found = count_.call(id).found;
    if ((found && *found != count_.number()) || !count_.allows(id)) return false;
    count_.apply(id);
    return true;
  }
  void undo(CallId id) override { count_.undo(id); }
  std::uint64_t state_hash() const override { return static_cast<std::uint64_t>(count_.number()); }

 private:
  std::vector<PlannedCall> planned_;
  Headroom count_;
};

}  // namespace

std::unique_ptr<UndoableObject> counter_object(std::vector<TallyCall> calls) {
  std::vector<PlannedCall> planned;
  planned.reserve(calls.size());
  for (const TallyCall& call : calls) {
    const auto found = static_cast<std::uint64_t>(call.found.value_or(-1));
    const std::size_t kind = hash_all({static_cast<std::uint64_t>(call.adds), found});
    planned.push_back(planned_call(call, call.adds == 0, kind));
  }
  return std::make_unique<CounterObject>(std::move(planned), std::move(calls));
}

}  // namespace clew
