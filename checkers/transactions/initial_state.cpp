#include "checkers/transactions/initial_state.h"

#include <algorithm>

namespace clew::txn {
namespace {

// A token that nothing has if the history lacks the value.
Token token_in(const TxnHistory& history, const Value& value) {
  if (value.is_int() && value.as_int() < first_name) return value.as_int();
  return first_name +
         (std::ranges::find(history.names, canonical_json(value)) - history.names.begin());
}

Id add_version(TxnHistory& history, Id root, Token value) {
  const Id version = count_of(history.versions);
  history.versions.push_back({value, count_of(history.elements), root, none});
  history.elements.push_back({value, version});
  return version;
}

}  // namespace

void start_with(TxnHistory& history, const Value& initial) {
  if (initial.is_nil()) return;
  history.initial = canonical_json(initial);
  const Token nil = first_name + count_of(history.names);
  history.names.emplace_back("nil");
  const Token token = token_in(history, initial);
  std::vector<char> was_read(history.keys.size(), 0);
  for (MicroOp& step : history.steps) {
    if (step.write || step.item == none) continue;
    const Id root = history.keys[step.key].root;
    if (step.item == root) {
      step.item = add_version(history, root, nil);
    } else if (const Version& read = history.versions[step.item]; read.value == token) {
      history.elements[read.element].version = none;
      step.item = root;
      was_read[step.key] = 1;
    }
  }
  for (Id id = 0; id < history.steps.size(); ++id)
    if (const MicroOp& step = history.steps[id];
        step.write && was_read[step.key] != 0 && history.elements[step.item].value == token)
      history.writes_of_initial.push_back(id);
}

std::optional<std::string> likely_initial(const TxnHistory& history) {
  if (history.lists() || !history.initial.empty()) return std::nullopt;
  std::vector<char> written(history.elements.size(), 0);
  for (const MicroOp& step : history.steps)
    if (step.write) written[step.item] = 1;
  std::optional<Token> found;
  for (const MicroOp& step : history.steps) {
    if (step.write || step.item == none) continue;
    const Version& read = history.versions[step.item];
    if (read.element == none) return std::nullopt;
    if (written[read.element] != 0) continue;
    if (found && *found != read.value) return std::nullopt;
    found = read.value;
  }
  return found ? std::optional(history.json(*found)) : std::nullopt;
}

}  // namespace clew::txn
