#include "checkers/directories/selection.h"

#include <algorithm>
#include <set>

#include "checkers/models/arguments.h"

namespace clew::selection {
namespace {

constexpr const char* form = "the form that docs/reference/client-protocol.md describes";

std::int64_t field_of(const Op& op, const Item& item, const std::string& name) {
  if (name == "modified") return item.modified;
  if (name == "created") return item.created;
  if (name == "version") return item.version;
  if (name == "value") return item.value.is_int() ? item.value.as_int() : 0;
  if (name != "key") bad_value(op, form);
  return item.key.empty() ? 0 : item.key[0];
}

// [field, relation, number]
bool satisfies(const Op& op, const Item& item, const Value& test) {
  if (!test.is_list() || test.as_list().size() != 3 || !test.as_list()[0].is_text())
    bad_value(op, form);
  const Value::List& parts = test.as_list();
  if (parts[0].as_text() == "value" && item.value.is_nil()) return false;
  const std::int64_t held = field_of(op, item, parts[0].as_text());
  const std::int64_t operand = integer_of(op, parts[2], form);
  if (parts[1] == Value("=")) return held == operand;
  if (parts[1] == Value("!=")) return held != operand;
  if (parts[1] == Value("<")) return held < operand;
  if (parts[1] != Value(">")) bad_value(op, form);
  return held > operand;
}

// Keys that tie in the sort order may come in any order.
bool is_selection(const Op& op, const Items& found, Items matches, std::size_t count,
                  const Value& options) {
  const std::string& sort = part_of(op, options, "sort", &Value::is_text).as_text();
  const bool keys_only = part_of(op, options, "returns", &Value::is_text).as_text() == "keys";
  const auto rank = [&](const Item& item) { return field_of(op, item, sort); };
  std::ranges::sort(matches, {}, rank);
  if (part_of(op, options, "descending", &Value::is_bool).as_bool()) std::ranges::reverse(matches);
  if (found.size() != count) return false;
  std::set<std::string> keys;
  for (std::size_t i = 0; i < count; ++i) {
    const auto match = std::ranges::find(matches, found[i].key, &Item::key);
    if (match == matches.end() || rank(*match) != rank(matches[i])) return false;
    Item expected = *match;
    if (keys_only) expected.value = {};
    if (found[i] != expected || !keys.insert(expected.key).second) return false;
  }
  return true;
}

}  // namespace

const Value& part_of(const Op& op, const Value& object, const char* name,
                     bool (Value::*is_right)() const) {
  const Value* part = object.find(name);
  if (part == nullptr || !(part->*is_right)()) bad_value(op, form);
  return *part;
}

Items items_in(const Op& op, const Value& object, const char* name) {
  Items items;
  for (const Value& entry : part_of(op, object, name, &Value::is_list).as_list()) {
    if (!entry.is_list() || entry.as_list().size() != 5 || !entry.as_list()[0].is_text())
      bad_value(op, form);
    const Value::List& parts = entry.as_list();
    const auto number = [&](std::size_t i) {
      if (!parts[i].is_int()) bad_value(op, form);
      return parts[i].as_int();
    };
    items.push_back({parts[0].as_text(), parts[1], number(2), number(3), number(4)});
  }
  return items;
}

Items within(const Op& op, Items items, const Value& bounds) {
  const std::string& from = part_of(op, bounds, "from", &Value::is_text).as_text();
  const std::string& to = part_of(op, bounds, "to", &Value::is_text).as_text();
  std::erase_if(items, [&](const Item& item) { return item.key < from || item.key >= to; });
  return items;
}

bool condition_holds(const Op& op, const Items& all, const Value& condition) {
  Items items = within(op, all, condition);
  if (items.empty()) items.emplace_back();
  const Value& test = part_of(op, condition, "each", &Value::is_list);
  return std::ranges::all_of(items, [&](const Item& item) { return satisfies(op, item, test); });
}

std::optional<std::string> wrong_in_read(const Op& op, const Items& all, const Value& options,
                                         const Value& result) {
  Items matches = within(op, all, options);
  if (part_of(op, result, "count", &Value::is_int).as_int() != std::ssize(matches))
    return "has the wrong count";
  for (const Value& test : part_of(op, options, "where", &Value::is_list).as_list())
    std::erase_if(matches, [&](const Item& item) { return !satisfies(op, item, test); });
  if (part_of(op, options, "returns", &Value::is_text).as_text() == "count") matches.clear();
  const std::int64_t limit = part_of(op, options, "limit", &Value::is_int).as_int();
  const bool more = limit > 0 && std::ssize(matches) > limit;
  const std::size_t count = more ? static_cast<std::size_t>(limit) : matches.size();
  if (!is_selection(op, items_in(op, result, "found"), matches, count, options))
    return "returns other keys or values than its options select";
  if (part_of(op, result, "more", &Value::is_bool).as_bool() != more)
    return more ? "denies that there are more keys" : "claims that there are more keys";
  return std::nullopt;
}

}  // namespace clew::selection
