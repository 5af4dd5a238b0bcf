#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "checkers/conditions/refute.h"
#include "checkers/engines/frontier.h"
#include "checkers/likely/cell_object.h"
#include "checkers/likely/likely_order.h"
#include "checkers/likely/local_proof.h"
#include "checkers/likely/machine_object.h"

namespace clew {

// The search for a likely order, with the best object that the model has. An optional function
// undoable(calls) makes one of its own, or returns null. Not applicable if the search gives up.
template <Model M>
Finding decide_locally(const std::vector<Call<M>>& calls, std::size_t values,
                       const Budget& budget) {
  if constexpr (KnowsCells<M>) {
    const CellCalls cells = cell_calls<M>(calls);
    return find_likely_order(*cell_object(cells), budget, local_proof(cells, budget));
  } else {
    LocalProof prove;
    std::optional<CellCalls> cells;
    if constexpr (HasCellView<M>)
      prove = [&](Position place, std::size_t effort) {
        if (!cells) cells = cell_view<M>(calls);
        return local_proof(*cells, budget)(place, effort);
      };
    if constexpr (requires { M::undoable(calls); })
      if (const auto object = M::undoable(calls)) return find_likely_order(*object, budget, prove);
    MachineOf<M> machine;
    const std::vector<MachineCall> steps = machine_calls(machine, calls, values);
    std::unique_ptr<UndoableObject> view;
    if constexpr (HasCellView<M>) view = cell_object(cells.emplace(cell_view<M>(calls)), true);
    const auto object = machine_object(machine, steps, tally_calls<M>(calls), std::move(view));
    return find_likely_order(*object, budget, prove);
  }
}

// After `local` has given up.
template <Model M>
Finding decide_exhaustively(const std::vector<Call<M>>& calls, std::size_t values,
                            const Budget& budget, const Finding& local) {
  Finding finding = decide_by_frontier<M>(calls, values, budget);
  finding.reached = std::max(finding.reached, local.reached);
  finding.by = "frontier";
  return finding;
}

// Decides any history: a valid one needs only one order, and most violations only a few calls.
template <Model M>
Finding decide_by_search(const std::vector<Call<M>>& calls, std::size_t values,
                         const Budget& budget) {
  Finding local = decide_locally<M>(calls, values, budget);
  if (local.answer != Answer::not_applicable) return local;
  return decide_exhaustively<M>(calls, values, budget, local);
}

}  // namespace clew
