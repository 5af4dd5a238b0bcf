#include "checkers/likely/machine_object.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "checkers/likely/headroom.h"

namespace clew {
namespace {

class MachineObject final : public UndoableObject {
 public:
  MachineObject(StateMachine& machine, const std::vector<MachineCall>& calls,
                const std::vector<TallyCall>& tallies, std::unique_ptr<UndoableObject> view)
      : machine_(machine),
        hand_(machine.hand()),
        calls_(calls),
        view_(std::move(view)),
        states_{machine.initial()} {
    planned_.reserve(calls.size());
    for (const MachineCall& call : calls)
      planned_.push_back(planned_call(call, machine.pure(call.kind), call.kind));
    for (CallId id = 0; view_ && id < calls.size(); ++id) {
      if (view_->calls()[id].role != PlannedCall::Role::required) continue;
      planned_[id].due = view_->calls()[id].due;
      planned_[id].role = PlannedCall::Role::required;
    }
    if (!tallies.empty()) headroom_.emplace(tallies);
  }

  const std::vector<PlannedCall>& calls() const override { return planned_; }

  bool apply(CallId id, const Horizon& horizon) override {
    if (headroom_ && !headroom_->allows(id)) return false;
    if (++steps_ % 256 == 0 && machine_.bytes() > crowded_) forget_states();
    const StateMachine::State* next = hand_->step(states_.back(), calls_[id].kind);
    if (next == nullptr || (!planned_[id].must_take_effect() && next == states_.back()))
      return false;
    if (view_ && !view_->apply(id, horizon)) return false;
    states_.push_back(next);
    if (headroom_) headroom_->apply(id);
    return true;
  }
  void undo(CallId id) override {
    states_.pop_back();
    if (view_) view_->undo(id);
    if (headroom_) headroom_->undo(id);
  }
  std::uint64_t state_hash() const override { return states_.back()->hash; }
  std::size_t max_undo() const override { return kept_states; }
  std::size_t bytes() const override { return machine_.bytes(); }

 private:
  static constexpr std::size_t kept_states = 4096;

  void forget_states() {
    if (states_.size() > kept_states + 1)
      states_.erase(states_.begin(), states_.end() - static_cast<std::ptrdiff_t>(kept_states + 1));
    const std::size_t before = machine_.bytes();
    machine_.keep_states(states_);
    // The machine's bytes include its calls, which stay.
    const std::size_t after = machine_.bytes();
    room_ = before - after < room_ / 2 ? 2 * room_ : room_;
    crowded_ = after + room_;
  }

  StateMachine& machine_;
  const std::unique_ptr<StateMachine::Hand> hand_;
  const std::vector<MachineCall>& calls_;
  const std::unique_ptr<UndoableObject> view_;
  std::vector<PlannedCall> planned_;
  std::vector<const StateMachine::State*> states_;  // After each of the latest steps.
  std::optional<Headroom> headroom_;
  std::size_t room_ = std::size_t{1} << 20;  // Bytes of new states that are worth a cleaning.
  std::size_t crowded_ = machine_.bytes() + room_;
  std::uint64_t steps_ = 0;
};

}  // namespace

std::unique_ptr<UndoableObject> machine_object(StateMachine& machine,
                                               const std::vector<MachineCall>& calls,
                                               const std::vector<TallyCall>& tallies,
                                               std::unique_ptr<UndoableObject> view) {
  return std::make_unique<MachineObject>(machine, calls, tallies, std::move(view));
}

}  // namespace clew
