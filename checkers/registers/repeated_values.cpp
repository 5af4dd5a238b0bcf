#include "checkers/registers/repeated_values.h"

#include "checkers/conditions/refute.h"
#include "checkers/likely/cell_object.h"
#include "checkers/likely/local_proof.h"
#include "checkers/registers/lazy.h"

namespace clew {

// The lazy register decides so many faster than a search for a likely order could give up.
constexpr std::size_t few_register_calls = 1000;

Finding decide_repeated_values(const std::vector<RegisterCall>& calls, const Budget& budget) {
  {
    const CellCalls cells = cell_calls(calls);
    if (const auto found = find_missing_source(cells)) return finding_of(*found);
    if (calls.size() > few_register_calls) {
      Finding likely = find_likely_order(*cell_object(cells), budget, local_proof(cells, budget));
      if (likely.answer != Answer::not_applicable) return likely;
    }
  }
  Finding finding = decide_lazily(calls, budget);
  finding.by = "lazy";
  return finding;
}

}  // namespace clew
