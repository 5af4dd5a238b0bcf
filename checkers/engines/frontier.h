#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "checkers/engines/engine.h"
#include "checkers/engines/frontier_step.h"
#include "checkers/engines/machine.h"
#include "checkers/engines/reduce.h"
#include "checkers/engines/search.h"
#include "checkers/engines/thread_pool.h"

namespace clew {

// Reads the calls of one object in time order and keeps every configuration (state, which
// open calls have taken effect, how many unknown calls were spent) that explains all so
// far. Judges any model. At the return of a call, configurations are extended just far
// enough that it has taken effect; then it is forgotten. docs/internals/checker.md says what keeps
// them few, and why nothing is lost.
//
// Push calls in order of their events: open() at the invocation, close() at the return.
template <unsigned Words>
class Frontier : public Search<FrontierStep<Words>> {
 public:
  static constexpr std::uint32_t max_open = Words * 64;
  static constexpr std::size_t no_limit = static_cast<std::size_t>(-1);

  // `width`: at most so many configurations are kept; see complete(). `ordered`: the order
  // will be asked for, which takes memory for every call.
  Frontier(StateMachine& machine, const Budget& budget, std::size_t width = no_limit,
           bool ordered = true);

  // What is left where no known call is open.
  struct Snapshot {
    struct Unknown {
      StateMachine::Kind kind = StateMachine::none;
      std::uint32_t count = 0;
    };
    struct Held {
      const StateMachine::State* state = nullptr;
      std::vector<UsedUnknowns::Count> spent{};  // Of `unknown`.
    };
    std::vector<Unknown> unknown{};
    std::vector<Held> held{};
    bool complete = true;
  };
  Frontier(StateMachine& machine, const Budget& budget, std::size_t width, const Snapshot& from);
  Snapshot save() const;

  // A call is invoked. At most max_open known calls may be open at a time. Returns the
  // slot that it is in until it is closed. `ret`: when it will return.
  std::uint32_t open(CallId id, StateMachine::Kind kind, Moment ret);
  void open_unknown(CallId id, StateMachine::Kind kind) { calls_.open_unknown(id, kind); }
  // The call in `slot` returns. False: no configuration lets it take effect in time or, if
  // over() says so, the budget ran out.
  bool close(std::uint32_t slot);

  // Leaves no state in the machine but what is held.
  void forget_states();
  // Of the calls that are open or unknown.
  std::vector<StateMachine::Kind> kinds() const;

 private:
  using Config = FrontierConfig<Words>;
  using Search<FrontierStep<Words>>::calls_;
  using Search<FrontierStep<Words>>::common_;
  using Search<FrontierStep<Words>>::now_;
  using Search<FrontierStep<Words>>::spent_;

  void find_related();
  void narrow();

  StateMachine& machine_;
  const std::unique_ptr<StateMachine::Hand> hand_;
  std::size_t crowded_ = std::size_t{1} << 20;  // Bytes of states that are worth a cleaning.
};

// A call of a StateMachine.
struct MachineCall : Interval {
  StateMachine::Kind kind = StateMachine::none;
};

// Decides any history. `calls` by invocation, positions without gaps.
//   not applicable   more than 4,096 known calls are open at once
//   unknown          the budget ran out
Finding decide_by_frontier(StateMachine& machine, const std::vector<MachineCall>& calls,
                           const Budget& budget);

// The calls as `machine` knows them.
template <Model M>
std::vector<MachineCall> machine_calls(MachineOf<M>& machine, const std::vector<Call<M>>& calls,
                                       std::size_t values) {
  std::vector<MachineCall> out;
  out.reserve(calls.size());
  for (const Call<M>& call : reduce<M>(calls, values))
    out.push_back({{call.inv, call.ret}, machine.kind_of(call.input, call.answer())});
  return out;
}

template <Model M>
Finding decide_by_frontier(const std::vector<Call<M>>& calls, std::size_t values,
                           const Budget& budget) {
  MachineOf<M> machine(budget.thread_pool != nullptr ? budget.thread_pool->threads() : 1);
  return decide_by_frontier(machine, machine_calls(machine, calls, values), budget);
}

}  // namespace clew
