#pragma once

#include <optional>
#include <vector>

#include "checkers/conditions/sources.h"
#include "checkers/conditions/tally.h"

namespace clew {

// An optional interface of models that are no mere cells: cell_view(calls) describes a part of what
// the calls do, so that each order of the calls is one of the view.
template <class M>
concept HasCellView = KnowsRegister<M> || KnowsCells<M> ||
    requires(const std::vector<Call<M>>& calls) {
  M::cell_view(calls);
};

template <Model M>
requires HasCellView<M> CellCalls cell_view(const std::vector<Call<M>>& calls) {
  if constexpr (KnowsRegister<M>) {
    return cell_calls(register_calls<M>(calls));
  } else if constexpr (KnowsCells<M>) {
    return cell_calls<M>(calls);
  } else {
    return M::cell_view(calls);
  }
}

// Tests the necessary conditions that follow from the model's interfaces, and those of its optional
// function refute(calls). Finding none proves nothing.
template <Model M>
std::optional<Refutation> refute(const std::vector<Call<M>>& calls) {
  if constexpr (KnowsTally<M>) {
    const std::vector<TallyCall> tallies = tally_calls<M>(calls);
    if (auto found = find_out_of_bounds(tallies)) return found;
    if (auto found = find_regression(tallies)) return found;
  }
  if constexpr (HasCellView<M>) return find_missing_source(cell_view<M>(calls));
  if constexpr (requires { M::refute(calls); }) return M::refute(calls);
  return std::nullopt;
}

inline constexpr const char* by_conditions = "conditions";

inline Finding finding_of(const Refutation& refutation) {
  return {.answer = Answer::invalid, .suspects = refutation.calls(), .by = by_conditions};
}

}  // namespace clew
