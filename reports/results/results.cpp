#include "reports/results/results.h"

#include "checkers/usual_verbs.h"
#include "harness/error.h"
#include "reports/results/results_fields.h"
#include "reports/wording.h"

namespace clew {
namespace {

// A counterexample points into its own calls, and they return after they are invoked: the drawings
// rely on it.
void check_places(const Results& results) {
  for (const Verdict& verdict : results.verdicts) {
    for (const Counterexample& shown : verdict.counterexamples) {
      const auto refuse = [&] {
        throw UsageError("results: the counterexample of key " + plain(shown.key, 60) +
                         " does not hang together; was the file edited?");
      };
      for (const ShownCall& call : shown.calls)
        if (call.returned < call.invoked) refuse();
      const auto check = [&](const auto& places) {
        for (const auto& place : places)
          if (place.call >= shown.calls.size()) refuse();
      };
      check(shown.order);
      check(shown.blocked);
      for (const LegalOrder& other : shown.other_orders) check(other.order), check(other.blocked);
      for (std::size_t k = 0; k < shown.cycle.size(); ++k)
        if (shown.cycle[k].from >= shown.calls.size() ||
            shown.cycle[k].to != shown.cycle[(k + 1) % shown.cycle.size()].from)
          refuse();
    }
  }
}

}  // namespace

Outcome counted_outcome(const Results& results, const Verdict& verdict) {
  return results.expects_promised && verdict.by_promise ? verdict.by_promise->outcome
                                                        : verdict.outcome;
}

std::string results_to_json(const Results& results) { return JsonFields::document(results); }

Results results_from_json(const std::string& text) {
  Results results;
  try {
    JsonFields::decode(parse_json(text), results, JsonFields::Missing::keeps_default);
  } catch (const UsageError& e) {
    throw UsageError(std::string("results: ") + e.what() + "; was the file cut or edited?");
  }
  check_places(results);
  if (results.verbs.empty())  // Of before they were declared.
    for (const auto& [f, tally] : results.by_function) results.verbs.push_back(usual_verb(f));
  return results;
}

}  // namespace clew
