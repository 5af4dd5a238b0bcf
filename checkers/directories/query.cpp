#include "checkers/directories/query.h"

#include <algorithm>
#include <set>
#include <vector>

#include "checkers/models/arguments.h"

namespace clew {
namespace {

constexpr const char* query_form = "the form of a query in docs/client-protocol.md";

const Value& part_of(const Op& op, const Value& object, const char* name,
                     bool (Value::*is_right)() const) {
  const Value* part = object.find(name);
  if (part == nullptr || !(part->*is_right)()) bad_value(op, query_form);
  return *part;
}

struct Item {
  std::string key{};
  Value value{};
  std::int64_t modified = 0, created = 0, version = 0;

  std::int64_t field(const Op& request, const std::string& name) const {
    if (name == "modified") return modified;
    if (name == "created") return created;
    if (name == "version") return version;
    if (name != "key") bad_value(request, query_form);
    return key.empty() ? 0 : key[0];
  }
  bool operator==(const Item&) const = default;
};

std::vector<Item> items_in(const Op& response, const char* name) {
  std::vector<Item> items;
  for (const Value& entry : part_of(response, response.value, name, &Value::is_list).as_list()) {
    if (!entry.is_list() || entry.as_list().size() != 5 || !entry.as_list()[0].is_text())
      bad_value(response, query_form);
    const Value::List& parts = entry.as_list();
    const auto number = [&](std::size_t i) { return integer_of(response, parts[i], query_form); };
    items.push_back({parts[0].as_text(), parts[1], number(2), number(3), number(4)});
  }
  return items;
}

std::vector<Item> within(std::vector<Item> items, const Op& request, const Value& bounds) {
  const std::string& from = part_of(request, bounds, "from", &Value::is_text).as_text();
  const std::string& to = part_of(request, bounds, "to", &Value::is_text).as_text();
  std::erase_if(items, [&](const Item& item) { return item.key < from || item.key >= to; });
  return items;
}

// [field, relation, number]
bool satisfies(const Item& item, const Op& request, const Value& test) {
  if (!test.is_list() || test.as_list().size() != 3 || !test.as_list()[0].is_text())
    bad_value(request, query_form);
  const Value::List& parts = test.as_list();
  const std::int64_t held = item.field(request, parts[0].as_text());
  const std::int64_t operand = integer_of(request, parts[2], query_form);
  if (parts[1] == Value("=")) return held == operand;
  if (parts[1] == Value("!=")) return held != operand;
  if (parts[1] == Value("<")) return held < operand;
  if (parts[1] != Value(">")) bad_value(request, query_form);
  return held > operand;
}

bool condition_holds(const std::vector<Item>& all, const Op& request) {
  const Value& condition = part_of(request, request.value, "if", &Value::is_object);
  std::vector<Item> items = within(all, request, condition);
  if (items.empty()) items.emplace_back();
  const Value& test = part_of(request, condition, "each", &Value::is_list);
  return std::ranges::all_of(items, [&](const Item& it) { return satisfies(it, request, test); });
}

// Keys that tie in the sort order may come in any order.
bool is_selection(const std::vector<Item>& found, std::vector<Item> matches, std::size_t count,
                  const Op& request) {
  const std::string& sort = part_of(request, request.value, "sort", &Value::is_text).as_text();
  const bool descending = part_of(request, request.value, "descending", &Value::is_bool).as_bool();
  const auto rank = [&](const Item& item) { return item.field(request, sort); };
  std::ranges::sort(matches, {}, rank);
  if (descending) std::ranges::reverse(matches);
  std::set<std::string> keys;
  for (std::size_t i = 0; i < found.size(); ++i)
    if (i >= count || rank(found[i]) != rank(matches[i]) || !keys.insert(found[i].key).second ||
        std::ranges::find(matches, found[i]) == matches.end())
      return false;
  return found.size() == count;
}

}  // namespace

const Value& whole_directory_in(const Op& response) {
  return part_of(response, response.value, "all", &Value::is_list);
}

std::optional<std::string> wrong_in_query(const Op& request, const Op& response) {
  const auto asked = [&](const char* name, auto is_right) -> const Value& {
    return part_of(request, request.value, name, is_right);
  };
  const auto told = [&](const char* name, auto is_right) -> const Value& {
    return part_of(response, response.value, name, is_right);
  };
  const std::vector<Item> all = items_in(response, "all");
  if (told("succeeded", &Value::is_bool).as_bool() != condition_holds(all, request))
    return "takes the wrong branch";

  std::vector<Item> matches = within(all, request, request.value);
  if (told("count", &Value::is_int).as_int() != std::ssize(matches)) return "has the wrong count";
  for (const Value& test : asked("where", &Value::is_list).as_list())
    std::erase_if(matches, [&](const Item& item) { return !satisfies(item, request, test); });
  const std::string& returns = asked("returns", &Value::is_text).as_text();
  if (returns == "count") matches.clear();
  if (returns == "keys")
    for (Item& item : matches) item.value = {};
  const std::int64_t limit = asked("limit", &Value::is_int).as_int();
  const bool more = limit > 0 && std::ssize(matches) > limit;
  const std::size_t count = more ? static_cast<std::size_t>(limit) : matches.size();
  if (!is_selection(items_in(response, "found"), matches, count, request))
    return "returns other keys or values than its options select";
  if (told("more", &Value::is_bool).as_bool() != more)
    return more ? "denies that there are more keys" : "claims that there are more keys";
  return std::nullopt;
}

}  // namespace clew
