#include "checkers/directories/nested_transaction.h"

#include <algorithm>

#include "checkers/directories/selection.h"

namespace clew {
namespace selection {
namespace {

using Wrong = std::optional<std::string>;

// Runs the steps on the keys that the transaction found, and compares each result.
class Replay {
 public:
  explicit Replay(const Op& response)
      : op_(response), before_(items_in(op_, op_.value, "before")), now_(before_) {}

  Wrong check(const Value& request) {
    if (Wrong wrong = transaction(request, op_.value)) return wrong;
    if (items_in(op_, op_.value, "after") != now_)
      return "leaves other keys, values or revisions than its steps produce";
    const std::int64_t began_at = op_.revision - (now_ == before_ ? 0 : 1);
    if (std::ranges::any_of(before_, [&](const Item& item) { return item.modified > began_at; }))
      return "has too low a revision for the keys that it found";
    return std::nullopt;
  }

 private:
  const Value::List& list(const Value& object, const char* name) const {
    return part_of(op_, object, name, &Value::is_list).as_list();
  }

  Wrong transaction(const Value& request, const Value& result) {
    const bool holds = std::ranges::all_of(list(request, "if"), [&](const Value& condition) {
      return condition_holds(op_, before_, condition);
    });
    if (part_of(op_, result, "succeeded", &Value::is_bool).as_bool() != holds)
      return "takes the wrong branch";
    const Value::List& steps = list(request, holds ? "then" : "else");
    const Value::List& results = list(result, "steps");
    if (steps.size() != results.size()) return "has not one result for each step";
    for (std::size_t i = 0; i < steps.size(); ++i)
      if (Wrong wrong = step(steps[i], results[i])) return wrong;
    return std::nullopt;
  }

  Wrong step(const Value& request, const Value& result) {
    const Value& does = part_of(op_, request, "do", &Value::is_text);
    if (part_of(op_, result, "do", &Value::is_text) != does)
      return "has the result of another kind of step";
    if (does == Value("put")) return put(request, result);
    if (does == Value("delete")) return erase(request, result);
    if (does != Value("get")) return transaction(request, result);
    const Wrong wrong = wrong_in_read(op_, now_, request, result);
    return wrong ? "has a read that " + *wrong : wrong;
  }

  Wrong put(const Value& request, const Value& result) {
    const std::string& key = part_of(op_, request, "key", &Value::is_text).as_text();
    const Value* value = request.find("value");
    auto item = std::ranges::find_if(now_, [&](const Item& each) { return each.key >= key; });
    const bool exists = item != now_.end() && item->key == key;
    if (!exists && value == nullptr) return "keeps the value of the absent key " + key;
    if (items_in(op_, result, "previous") != (exists ? Items{*item} : Items{}))
      return "returns the wrong previous value of key " + key;
    if (!exists) item = now_.insert(item, {.key = key, .created = op_.revision});
    if (value != nullptr) item->value = *value;
    item->modified = op_.revision;
    ++item->version;
    return std::nullopt;
  }

  Wrong erase(const Value& request, const Value& result) {
    const Items gone = within(op_, now_, request);
    if (items_in(op_, result, "previous") != gone ||
        part_of(op_, result, "count", &Value::is_int).as_int() != std::ssize(gone))
      return "reports other deleted keys than its bounds hold";
    for (const Item& item : gone) std::erase(now_, item);
    return std::nullopt;
  }

  const Op& op_;
  const Items before_;
  Items now_;
};

}  // namespace
}  // namespace selection

std::optional<std::string> wrong_in_nested_transaction(const Op& request, const Op& response) {
  if (const Value* why = response.value.find("rejected"))
    return "is valid, but was rejected: " + to_text(*why);
  return selection::Replay(response).check(request.value);
}

}  // namespace clew
