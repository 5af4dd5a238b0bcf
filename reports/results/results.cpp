#include "reports/results/results.h"

#include <algorithm>

#include "checkers/usual_verbs.h"
#include "harness/error.h"
#include "reports/results/results_fields.h"
#include "reports/results/ruling.h"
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

void check_findings(const Results& results) {
  for (const RuledFinding& it : results.findings)
    if (it.check >= results.verdicts.size() || it.counterexample < RuledFinding::none ||
        it.counterexample >= std::ssize(results.verdicts[it.check].counterexamples) ||
        it.symptom_of >= std::ssize(results.findings))
      throw UsageError("results: a finding is of no check that it has; was the file edited?");
}

// All that is read of an earlier release's `checkers` a second time.
struct EarlierSymptoms {
  struct OfCheck {
    std::string name{};
    std::vector<RuledFinding> symptoms{};
  };
  std::vector<OfCheck> checks{};

  std::vector<RuledFinding> all() const {
    std::vector<RuledFinding> found;
    for (const OfCheck& check : checks)
      for (const RuledFinding& symptom : check.symptoms) {
        found.emplace_back(symptom).checker = check.name;
        found.back().diagnosis = symptom.signature.diagnosis;
      }
    return found;
  }
};

void fields(JsonFields& json, EarlierSymptoms& it) {
  json.list("checkers", it.checks, [&](EarlierSymptoms::OfCheck& check) {
    json("name", check.name);
    json.list("symptoms", check.symptoms, [&](RuledFinding& each) { symptom_fields(json, each); });
  });
}

}  // namespace

bool has_finding(const Results& results, const Verdict& verdict) {
  return std::ranges::any_of(results.findings, [&](const RuledFinding& it) {
    return &results.verdicts.at(it.check) == &verdict;
  });
}

bool is_allowed_by_model(const Results& results, const Verdict& verdict) {
  return results.expects_promised && verdict.by_promise &&
         verdict.by_promise->outcome == Outcome::valid && !has_finding(results, verdict);
}

std::string results_to_json(const Results& results) { return JsonFields::document(results); }

Results results_from_json(const std::string& text) {
  Results results;
  std::optional<EarlierSymptoms> earlier;
  try {
    const Value document = parse_json(text);
    JsonFields::decode(document, results, JsonFields::Missing::keeps_default);
    if (document.find("defects") == nullptr)
      JsonFields::decode(document, earlier.emplace(), JsonFields::Missing::keeps_default);
  } catch (const UsageError& e) {
    throw UsageError(std::string("results: ") + e.what() + "; was the file cut or edited?");
  }
  check_places(results);
  if (results.verbs.empty())  // Of before they were declared.
    for (const auto& [f, tally] : results.by_function) results.verbs.push_back(usual_verb(f));
  if (earlier) convert_earlier_findings(results, earlier->all());
  check_findings(results);
  return results;
}

}  // namespace clew
