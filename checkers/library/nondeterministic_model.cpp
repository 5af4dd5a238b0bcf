#include "checkers/library/nondeterministic_model.h"

#include "checkers/library/value_access.h"
#include "harness/error.h"

namespace clew::api {
namespace {

class LibraryState final : public CustomState {
 public:
  LibraryState(const Snapshot& snapshot, detail::AnyState::Ptr model)
      : snapshot_(snapshot), model_(std::move(model)) {
    constexpr std::size_t allocations = 192;
    bytes = allocations;
    hash = ValueAccess::hash(model_->describe(), bytes);
  }

  std::vector<Ptr> step(const CustomCall& call, const Budget& /*budget*/) const override {
    const Recorded& recorded = snapshot_.operation_of(*call.request);
    const Value* result = call.outcome == Kind::ok ? &recorded.result : nullptr;
    std::vector<Ptr> next;
    try {
      for (auto& each : model_->step(recorded.operation, result))
        next.push_back(custom_state(snapshot_, std::move(each)));
    } catch (const std::bad_alloc&) { throw; } catch (const std::exception& error) {
      throw UsageError("the model threw on '" + recorded.operation.name + "' in state " + text() +
                       ": " + error.what());
    }
    return next;
  }
  bool equals(const CustomState& other) const override {
    return model_->equals(*static_cast<const LibraryState&>(other).model_);
  }
  std::string text() const override { return to_string(model_->describe()); }

 private:
  const Snapshot& snapshot_;
  detail::AnyState::Ptr model_;
};

}  // namespace

CustomState::Ptr custom_state(const Snapshot& snapshot, detail::AnyState::Ptr model) {
  return std::make_shared<LibraryState>(snapshot, std::move(model));
}

}  // namespace clew::api
